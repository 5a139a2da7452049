// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.history.Cause;
import io.tagbahn.history.History;
import io.tagbahn.history.Read;
import io.tagbahn.history.Shop;
import io.tagbahn.history.Taxonomy;
import io.tagbahn.history.Write;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Iri;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.ontology.OntologyPut;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** An operator who changes the taxonomy, lets services get lost, and retires some of them. */
final class HistoryOperator {

    private static final String JOB = "job-";
    private static final Duration JOB_LEASE = Duration.ofSeconds(1);

    /** After this time, an upload whose outcome is unknown can no longer replace a later one. */
    private static final Duration UPLOAD_DOUBT = Duration.ofSeconds(15);

    private static final CallContext CONTEXT = HistoryClients.in(History.DEFAULT_NAMESPACE);

    private final HistoryClients clients;
    private final History history;
    private final BooleanSupplier writing;

    /** The only instance of each service that nobody has tried to retire yet. */
    private final Map<String, InstanceId> jobs = new HashMap<>();

    private int nextJob;

    HistoryOperator(HistoryClients clients, BooleanSupplier writing) {
        this.clients = clients;
        this.history = clients.history;
        this.writing = writing;
    }

    /** Completes once the namespace and the first taxonomy exist. */
    CompletionStage<Void> start() {
        clients.every(Duration.ofSeconds(4), this::startJob);
        clients.every(Duration.ofMillis(700), () -> clients.anyNode().ifPresent(this::listServices));
        NamespaceInfo preview = new NamespaceInfo(new Namespace(Shop.PREVIEW), List.of(Namespace.DEFAULT));
        return clients.insist(services -> services.namespaces().put(preview, CONTEXT), () -> {})
                .thenCompose(created -> changeTaxonomy());
    }

    private CompletionStage<Void> changeTaxonomy() {
        Taxonomy taxonomy = Shop.anyTaxonomy(clients.random);
        byte[] document = taxonomy.toTurtle().getBytes(StandardCharsets.UTF_8);
        Write write = history.putTaxonomy("the operator", taxonomy);
        Cause spreading = history.cause(Cause.Effect.INCOMPLETE_QUERIES);
        AtomicBoolean inDoubt = new AtomicBoolean();
        return clients.insist(services -> upload(services, document), () -> inDoubt.set(true))
                .thenRun(() -> {
                    write.acknowledged();
                    spreading.ended(HistoryCauses.CATCH_UP);
                    history.event(write + ": " + taxonomy.toString().replace(Shop.ONTOLOGY + "#", ""));
                    Duration calm = Duration.ofMillis(clients.random.nextInt(15_000));
                    clients.cluster.at(inDoubt.get() ? calm.plus(UPLOAD_DOUBT) : calm, () -> {
                        if (writing.getAsBoolean()) {
                            changeTaxonomy();
                        }
                    });
                });
    }

    private static CompletionStage<Void> upload(Services services, byte[] document) {
        OntologyPut put = new OntologyPut(
                new Iri(Shop.ONTOLOGY),
                ByteBuffer.wrap(document),
                "text/turtle",
                Optional.empty(),
                ChangeOptions.APPLY,
                true);
        return services.ontologies().put(put, CONTEXT).thenAccept(result -> {
            if (result.receipt().superseded()) {
                throw new NotReady("the upload was superseded", Optional.empty());
            }
        });
    }

    /** Registers a service that never sends a heartbeat. */
    private void startJob() {
        clients.anyReadyNode().filter(node -> writing.getAsBoolean()).ifPresent(node -> {
            String service = JOB + nextJob++;
            Instance instance = clients.newInstance(History.DEFAULT_NAMESPACE, service);
            RegisterRequest request = new RegisterRequest(
                    instance, List.of(), Optional.of(JOB_LEASE), RegisterMode.REPLACE, OptionalLong.empty());
            Write write = history.register(node.id, clients.nameOf(instance), Set.of(service), JOB_LEASE);
            clients.call(node, services -> services.registry().register(request, CONTEXT))
                    .thenRun(() -> {
                        write.acknowledged();
                        jobs.put(service, instance.id());
                    });
        });
    }

    private void listServices(SimulatedNode node) {
        Read read = history.listRecords(node.id);
        ServicesQuery query = new ServicesQuery(JOB, "name", OptionalInt.empty(), Optional.empty());
        clients.call(node, services -> services.registrations().services(query, CONTEXT))
                .whenComplete((page, error) -> {
                    if (error != null || page.mayBeIncomplete()) {
                        read.incomplete();
                        return;
                    }
                    List<String> lost = page.services().stream()
                            .filter(service -> service.lost().isPresent())
                            .map(ServiceSummary::name)
                            .toList();
                    read.listedServices(
                            JOB,
                            page.services().stream().map(ServiceSummary::name).toList(),
                            lost);
                    if (!lost.isEmpty() && writing.getAsBoolean() && clients.random.nextInt(4) == 0) {
                        retire(lost.get(clients.random.nextInt(lost.size())));
                    }
                });
    }

    private void retire(String service) {
        clients.anyReadyNode().filter(node -> jobs.containsKey(service)).ifPresent(node -> {
            InstanceId id = Objects.requireNonNull(jobs.remove(service));
            Write write = history.deregister(node.id, id.value());
            clients.call(node, services -> services.registry().deregister(new LeaseRef(id, 0), CONTEXT))
                    .thenRun(write::acknowledged);
        });
    }
}
