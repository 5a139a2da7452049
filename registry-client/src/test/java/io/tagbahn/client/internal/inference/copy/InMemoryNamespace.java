// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.ChangingNode;
import io.tagbahn.client.InMemoryNode;
import io.tagbahn.client.InMemoryRegistry;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.SimulatedClient;
import io.tagbahn.client.SteppedTimer;
import io.tagbahn.client.TestShop;
import io.tagbahn.client.internal.transport.InventoryNode;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.SemanticNode;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CallerList;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.CatalogRequest;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.model.ChangeVerdict;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InstancesPage;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.ListedOverride;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.model.OntologyDocument;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.Page;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.ServicesPage;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.Lookup;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node in virtual time that serves the tags, hosts and records of one namespace. A test can hold tags back, as a cluster does
 * whose tags have different homes.
 */
public final class InMemoryNamespace extends InMemoryNode implements InventoryNode {

    private static final Duration LATENCY = Duration.ofMillis(10);

    /** The tags that are in their hosts' records, but have not reached the catalog. */
    public final Set<String> delayed = new HashSet<>();

    /** Whether the node cannot reach the owners of the records, and so lists none. */
    public boolean lacksRecords;

    public int recordReads;

    /** While this is not done, every position of the catalog has expired, and readers wait for a new one. */
    CompletableFuture<Void> catalogReloaded = CompletableFuture.completedFuture(null);

    /** Whether readers that wait for that get the new entries meanwhile. */
    boolean offersAdditions;

    /** Draws how long a change of one tag takes to reach the catalog, and again how long it takes to reach the tag's hosts. */
    public Supplier<Duration> tagDelays = () -> Duration.ZERO;

    /** The tags that have more hosts than the response to a watch can hold. */
    public Predicate<String> isOversized = tag -> false;

    /** Draw how long a response of the catalog, or of a watch, is on its way. */
    Supplier<Duration> catalogLag = () -> Duration.ZERO;

    public Supplier<Duration> watchLag = () -> Duration.ZERO;

    /** Sees the tags and the result of each watch's response when it reaches the client. */
    public BiConsumer<List<String>, TagPeers> onWatchResponse = (tags, peers) -> {};

    /** All tags whose hosts have been asked for. */
    public final Set<String> askedTags = new HashSet<>();

    /** The ports of the hosts that were deregistered, as opposed to lost. */
    public final Set<Integer> withdrawn = new HashSet<>();

    private final Map<Integer, InstanceId> lastIds = new HashMap<>();

    /** The ports of the hosts that are hidden only because they fail a health check. */
    private final Set<Integer> failing = new HashSet<>();

    int withdrawnReads;

    /** Whether the node cannot say which hosts no longer match, like a node of the previous release. */
    boolean ignoresTargets;

    private OntologyFile ontologyFile = TestShop.ontology("");
    private Ontology ontology = parse(ontologyFile);

    /** The newest record of each host that has ever registered. */
    private final Map<Integer, ListedInstance> lastRecords = new TreeMap<>();

    private final Map<String, Map<Integer, Instance>> inCatalog = new HashMap<>();
    private final Map<String, Map<Integer, Instance>> postings = new HashMap<>();

    private final SteppedTimer timer;
    private final Map<Integer, ListedInstance> records = new TreeMap<>();

    /** The entries at each position of the catalog. */
    private final List<Set<String>> positions = new ArrayList<>();

    InMemoryNamespace(SteppedTimer timer) {
        super(1, new InMemoryRegistry(timer), timer, new SplittableRandom(1));
        this.timer = timer;
    }

    /** Replaces the only ontology. */
    void upload(String turtle) {
        ontologyFile = TestShop.ontology(turtle);
        ontology = parse(ontologyFile);
    }

    private static Ontology parse(OntologyFile file) {
        return new OntologyParser().parse(file.iri(), file.format(), file.document());
    }

    private OntologyInfo ontologyInfo() {
        return new OntologyInfo(
                ontology.iri(),
                ontology.contentHash(),
                1,
                ontology.triples(),
                0,
                0,
                ontology.documentBytes(),
                Optional.empty());
    }

    @Override
    public CompletionStage<NodeStatus> status(CallContext context) {
        return super.status(context)
                .thenApply(status -> new NodeStatus(
                        status.id(),
                        status.version(),
                        status.ready(),
                        status.replicas(),
                        status.tags(),
                        status.instances(),
                        TermClosure.versionOf(List.of(ontology), OntologyScope.EVERYTHING),
                        status.uptime(),
                        status.clusterId(),
                        status.voters(),
                        status.hasMajority()));
    }

    public void register(int port, String... tags) {
        register("pay", port, tags);
    }

    public void register(String service, int port, String... tags) {
        register(SimulatedClient.instance(service, port), tags);
    }

    public void register(Instance instance, String... tags) {
        int port = instance.port();
        lastIds.put(port, instance.id());
        failing.remove(port);
        List<String> spellings =
                Stream.of(tags).map(tag -> Tag.parse(tag).spelling()).toList();
        ListedInstance host = new ListedInstance(
                instance,
                spellings,
                false,
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        lastRecords.put(port, host);
        spread(port, records.put(port, host));
        spread(port, host);
    }

    /** Hides a host until it registers again. */
    void failCheck(int port) {
        ListedInstance host = Objects.requireNonNull(records.get(port));
        register(
                host.instance().withStatus(InstanceStatus.OUT_OF_SERVICE),
                host.tags().toArray(String[]::new));
        failing.add(port);
    }

    public void remove(int port) {
        failing.remove(port);
        spread(port, records.remove(port));
    }

    private void spread(int port, @Nullable ListedInstance version) {
        for (String tag : version == null ? List.<String>of() : version.tags()) {
            for (var index : List.of(inCatalog, postings)) {
                Duration delay = tagDelays.get();
                if (delay.isZero()) {
                    update(index, tag, port);
                } else {
                    timer.after(delay, () -> update(index, tag, port));
                }
            }
        }
    }

    private void update(Map<String, Map<Integer, Instance>> index, String tag, int port) {
        ListedInstance host = records.get(port);
        Map<Integer, Instance> hosts = index.computeIfAbsent(tag, first -> new TreeMap<>());
        if (host != null && host.tags().contains(tag)) {
            hosts.put(port, host.instance());
        } else {
            hosts.remove(port);
            index.remove(tag, Map.of());
        }
    }

    private <T> CompletionStage<T> respond(Supplier<T> response) {
        CompletableFuture<T> result = new CompletableFuture<>();
        timer.after(
                LATENCY,
                () -> rejection.ifPresentOrElse(result::completeExceptionally, () -> result.complete(response.get())));
        return result;
    }

    private <T> CompletionStage<T> delay(T response, Duration lag) {
        CompletableFuture<T> result = new CompletableFuture<>();
        if (lag.isZero()) {
            result.complete(response);
        } else {
            timer.after(lag, () -> result.complete(response));
        }
        return result;
    }

    @Override
    public CompletionStage<TagPeers> tagDiscover(List<String> tags, CallContext context) {
        return respond(() -> {
            Map<String, List<Instance>> found = new HashMap<>();
            askedTags.addAll(tags);
            tags.forEach(tag -> Optional.ofNullable(postings.get(tag))
                    .ifPresent(hosts -> found.put(
                            tag,
                            hosts.values().stream()
                                    .filter(host -> host.status() == InstanceStatus.UP)
                                    .toList())));
            return new TagPeers(found, false);
        });
    }

    @Override
    public SemanticNode semantics() {
        return new ChangingNode(timer) {
            @Override
            public CompletionStage<List<OntologyInfo>> listOntologies(CallContext context) {
                return respond(() -> List.of(ontologyInfo()));
            }

            @Override
            public CompletionStage<OntologyDocument> getOntology(Iri iri, int bytesMax, CallContext context) {
                return respond(
                        () -> new OntologyDocument(ontologyInfo(), ontologyFile.document(), ontologyFile.mediaType()));
            }

            @Override
            public CompletionStage<WatchUpdate> watch(
                    LookupQuery<?> target,
                    Optional<String> token,
                    boolean takesDelta,
                    Duration wait,
                    CallContext context) {
                List<String> tags = ((LookupQuery.Tagged) target).tags();
                if (tags.stream().anyMatch(isOversized)) {
                    return respond(() -> tags).thenApply(asked -> {
                        throw new InvalidArgument("target.serviceTags", "response would exceed this node's limit");
                    });
                }
                return tagDiscover(tags, context)
                        .thenCompose(peers -> delay(peers, watchLag.get()))
                        .thenApply(peers -> {
                            onWatchResponse.accept(tags, peers);
                            return new WatchUpdate(
                                    "w", Optional.of(peers), Optional.empty(), Optional.empty(), Optional.empty());
                        });
            }

            @Override
            public CompletionStage<CatalogResponse> catalog(
                    CatalogRequest request, OptionalInt limit, Duration wait, CallContext context) {
                if (!catalogReloaded.isDone() && request.token().isPresent()) {
                    return respond(() -> CatalogResponse.EXPIRED);
                }
                if (!catalogReloaded.isDone() && offersAdditions) {
                    CompletableFuture<CatalogResponse> interim = new CompletableFuture<>();
                    timer.after(
                            Duration.ofSeconds(1),
                            () -> interim.complete(CatalogResponse.expiredWith(List.copyOf(inCatalog.keySet()))));
                    return interim;
                }
                return catalogReloaded
                        .thenCompose(done -> respond(() -> CatalogResponse.of(
                                changesSince(request.token(), context.token().orElse("")))))
                        .thenCompose(response -> delay(response, catalogLag.get()));
            }
        };
    }

    /** @param accessToken may read only the entries that contain its text */
    private CatalogPage changesSince(Optional<String> position, String accessToken) {
        Set<String> before = position.map(Integer::parseInt).map(positions::get).orElse(Set.of());
        Set<String> now = inCatalog.keySet().stream()
                .filter(tag -> !delayed.contains(tag))
                .collect(Collectors.toSet());
        positions.add(now.equals(before) ? before : now);
        return new CatalogPage(
                now.stream()
                        .filter(tag -> tag.contains(accessToken) && !before.contains(tag))
                        .toList(),
                before.stream()
                        .filter(tag -> tag.contains(accessToken) && !now.contains(tag))
                        .toList(),
                String.valueOf(positions.size() - 1),
                false,
                position.isEmpty());
    }

    @Override
    public InventoryNode inventory() {
        return this;
    }

    @Override
    public CompletionStage<InstancesPage> find(List<InstanceId> ids, CallContext context) {
        recordReads++;
        return respond(() -> new InstancesPage(
                records.values().stream()
                        .filter(host ->
                                !lacksRecords && ids.contains(host.instance().id()) && isVisible(host, context))
                        .map(host -> new ListedInstance(
                                host.instance(),
                                host.tags().stream()
                                        .filter(tag ->
                                                tag.contains(context.token().orElse("")))
                                        .toList(),
                                false,
                                Optional.empty(),
                                0,
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty()))
                        .toList(),
                Optional.empty(),
                DegradedReason.assumed(lacksRecords)));
    }

    @Override
    public CompletionStage<Boolean> isDisplaced(Instance host, Duration sinceRefusal, CallContext context) {
        return respond(() -> false);
    }

    @Override
    public CompletionStage<List<InstanceId>> withdrawn(
            List<InstanceId> ids, boolean ignoresChecks, CallContext context) {
        withdrawnReads++;
        return respond(() -> {
            Stream<Integer> hidden = ignoresChecks
                    ? records.values().stream()
                            .filter(host -> !ignoresTargets && !isVisible(host, context))
                            .map(host -> host.instance().port())
                    : failing.stream();
            return Stream.concat(withdrawn.stream(), hidden)
                    .map(port -> lastIds.getOrDefault(
                            port, SimulatedClient.instance("pay", port).id()))
                    .filter(ids::contains)
                    .toList();
        });
    }

    private static boolean isVisible(ListedInstance host, CallContext context) {
        return context.token()
                .map(text -> host.tags().stream().anyMatch(tag -> tag.contains(text)))
                .orElse(true);
    }

    @Override
    public CompletionStage<List<InstanceId>> unqualified(
            List<InstanceId> ids, LookupQuery<?> target, Map<InstanceId, String> listedUnder, CallContext context) {
        List<String> tags = ((LookupQuery.Tagged) target)
                .tags().stream().map(tag -> Tag.parse(tag).spelling()).toList();
        return withdrawn(ids, /* ignoresChecks= */ true, context)
                .thenApply(gone -> Stream.concat(
                                gone.stream(),
                                lastRecords.values().stream()
                                        .filter(host -> !ignoresTargets && Collections.disjoint(host.tags(), tags))
                                        .map(host -> host.instance().id())
                                        .filter(ids::contains))
                        .toList());
    }

    @Override
    public CompletionStage<ServicesPage> services(ServicesQuery query, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<InstancesPage> instances(
            InstanceSelector selector, Optional<String> cursor, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Page<List<ListedOverride>>> overrides(
            Optional<ServiceName> service, Optional<String> cursor, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<CallerList> callers(CallersQuery query, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Long> report(SelectionReport.Delivery delivery, CallContext context) {
        return CompletableFuture.completedFuture(timer.millis());
    }

    @Override
    public CompletionStage<List<String>> explain(Lookup lookup, Optional<ServiceName> service, CallContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<ChangeVerdict> change(InstanceChange change, CallContext context) {
        throw new UnsupportedOperationException();
    }
}
