// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import io.tagbahn.bench.chaos.history.Testbed.Host;
import io.tagbahn.bench.process.Waiting;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.history.History;
import io.tagbahn.history.Read;
import io.tagbahn.history.Shop;
import io.tagbahn.history.Taxonomy;
import io.tagbahn.history.Write;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Iri;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.model.ServicesPage;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.RdfFormat;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Releases canaries and previews, changes the taxonomy, lets services get lost and retires them, and records all that in a
 * history. Each method is called by one thread.
 */
final class Operator {

    private static final String JOB = "job-";
    private static final Duration JOB_LEASE = Duration.ofSeconds(1);

    /** More lost services than this are retired at once, so that none outlasts the registry's memory of it. */
    private static final int LOST_MAX = 10;

    /** After this time, an upload whose outcome is unknown can no longer replace a later one. */
    private static final Duration UPLOAD_DOUBT = Duration.ofSeconds(30);

    private final Supplier<Host> nodes;
    private final Catalog catalog;
    private final History history;
    private final OperationCounts counts;
    private final RandomGenerator random;

    /** The only instance of each service that nobody has tried to retire yet. */
    private final Map<String, InstanceId> jobs = new HashMap<>();

    private Optional<LeaseRef> preview = Optional.empty();
    private Optional<Upload> upload = Optional.empty();
    private long nextUploadNanos = System.nanoTime();
    private int nextJob;

    /** A change of the taxonomy that is repeated until it is acknowledged. */
    private record Upload(Taxonomy taxonomy, Write write) {}

    /** @param nodes picks a serving node */
    Operator(Supplier<Host> nodes, Catalog catalog, History history, OperationCounts counts, RandomGenerator random) {
        this.nodes = nodes;
        this.catalog = catalog;
        this.history = history;
        this.counts = counts;
        this.random = random;
    }

    /** Creates the namespace of the previews and the first taxonomy. Returns whether that was acknowledged. */
    boolean prepare() {
        NamespaceInfo definition = new NamespaceInfo(new Namespace(Shop.PREVIEW), List.of(Namespace.DEFAULT));
        return counts.succeeds(
                        "namespaceWrites", () -> nodes.get().client.namespaces().put(definition))
                && changeTaxonomy();
    }

    /** Registers an instance that queries for stable payments must never return, and deregisters it. */
    void releaseCanary(Duration lifetime) {
        register(History.DEFAULT_NAMESPACE, "canary-release", Shop.canaryTags(random), RecordedService.LEASE)
                .ifPresent(lease -> {
                    counts.sent("canaries");
                    Waiting.pause(lifetime);
                    deregister(History.DEFAULT_NAMESPACE, lease);
                });
    }

    /** Does what is due. Call it about once a second. */
    void act() {
        if (upload.isPresent() || System.nanoTime() - nextUploadNanos >= 0) {
            changeTaxonomy();
        }
        if (random.nextInt(3) == 0) {
            preview.ifPresent(lease -> deregister(Shop.PREVIEW, lease));
            preview = register(Shop.PREVIEW, "preview-release", Shop.anyTags(random), RecordedService.LEASE);
        }
        if (random.nextInt(5) == 0) {
            String service = JOB + nextJob++;
            register(History.DEFAULT_NAMESPACE, service, List.of(), JOB_LEASE)
                    .ifPresent(lease -> jobs.put(service, lease.instanceId()));
        }
        List<String> lost = new ArrayList<>(listLostServices(nodes.get()));
        lost.retainAll(jobs.keySet());
        if (lost.size() > random.nextInt(LOST_MAX + 1) && (lost.size() > LOST_MAX || random.nextBoolean())) {
            deregister(History.DEFAULT_NAMESPACE, new LeaseRef(Objects.requireNonNull(jobs.remove(lost.get(0))), 0));
        }
    }

    private boolean changeTaxonomy() {
        boolean repeated = upload.isPresent();
        Upload next = upload.orElseGet(() -> {
            Taxonomy taxonomy = Shop.anyTaxonomy(random);
            return new Upload(taxonomy, history.putTaxonomy("the operator", taxonomy));
        });
        upload = Optional.of(next);
        OntologyFile file = new OntologyFile(
                new Iri(Shop.ONTOLOGY),
                RdfFormat.TURTLE,
                next.taxonomy().toTurtle().getBytes(StandardCharsets.UTF_8));
        boolean done = counts.succeeds("ontologyWrites", () -> {
            if (nodes.get().client.ontologies().withForce().put(file).superseded()) {
                throw new NotReady("the upload was superseded", Optional.empty());
            }
        });
        if (done) {
            next.write().acknowledged();
            upload = Optional.empty();
            Duration calm = Duration.ofSeconds(random.nextInt(20)).plus(repeated ? UPLOAD_DOUBT : Duration.ZERO);
            nextUploadNanos = System.nanoTime() + calm.toNanos();
        }
        return done;
    }

    /** Records a listing of the services that send no heartbeats, and returns the lost ones, oldest first. Thread-safe. */
    List<String> listLostServices(Host host) {
        counts.sent("serviceListings");
        Read read = history.read(host.node().id());
        try {
            ServicesPage page = host.client
                    .inventory()
                    .services(new ServicesQuery(JOB, "name", OptionalInt.empty(), Optional.empty()));
            if (!page.mayBeIncomplete()) {
                List<String> lost = page.services().stream()
                        .filter(service -> service.lost().isPresent())
                        .sorted(Comparator.comparing(
                                service -> service.lost().orElseThrow().at()))
                        .map(ServiceSummary::name)
                        .toList();
                read.listedServices(
                        JOB, page.services().stream().map(ServiceSummary::name).toList(), lost);
                return lost;
            }
        } catch (RegistryException e) {
            counts.failed("reads", e);
        }
        read.incomplete();
        return List.of();
    }

    /** Registers a new instance, which sends no heartbeats. */
    private Optional<LeaseRef> register(String namespace, String service, List<String> tags, Duration lease) {
        Host host = nodes.get();
        Instance instance = catalog.newInstance(namespace, service);
        Set<String> entries = Stream.concat(tags.stream(), Stream.of(service))
                .map(entry -> History.inNamespace(namespace, entry))
                .collect(Collectors.toSet());
        RegisterRequest request = new RegisterRequest(
                instance, Tag.parseAll("tags", tags), Optional.of(lease), RegisterMode.REPLACE, OptionalLong.empty());
        Write write = history.register(
                host.node().id(), History.inNamespace(namespace, instance.id().value()), entries, lease);
        counts.sent("registrations");
        try {
            LeaseGrant grant = host.client.inNamespace(namespace).advertise(request);
            write.acknowledged();
            return Optional.of(new LeaseRef(grant.instanceId(), grant.generation()));
        } catch (RegistryException e) {
            counts.failed("registrations", e);
            return Optional.empty();
        }
    }

    private void deregister(String namespace, LeaseRef lease) {
        Host host = nodes.get();
        Write write = history.deregister(
                host.node().id(),
                History.inNamespace(namespace, lease.instanceId().value()));
        if (counts.succeeds(
                "deregistrations", () -> host.client.inNamespace(namespace).deregister(lease))) {
            write.acknowledged();
        }
    }
}
