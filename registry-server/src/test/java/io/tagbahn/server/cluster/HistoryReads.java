// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.history.Answer;
import io.tagbahn.history.History;
import io.tagbahn.history.Query;
import io.tagbahn.history.Read;
import io.tagbahn.history.Shop;
import io.tagbahn.history.Watch;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.Selector;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.edge.dns.SimulatedDns;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.lookup.NamesQuery;
import io.tagbahn.server.service.lookup.PeersByTag;
import io.tagbahn.server.service.lookup.SemanticDiscoverResult;
import io.tagbahn.server.service.lookup.WatchService;
import io.tagbahn.server.store.InstanceView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Simulated clients that ask any node through every kind of read, and record the answers. */
final class HistoryReads {

    /** How far a watch may lag behind while nodes fail. */
    static final Duration WATCH_DELAY = Duration.ofSeconds(10);

    private static final Duration STEP = Duration.ofMillis(70);
    private static final Duration POLL_WAIT = Duration.ofMillis(1_500);

    /** The first tags are read often, so that the nodes cache their results. */
    private static final int POPULAR_TAGS = 2;

    /** The ways to ask a {@link Query}. */
    private enum Form {
        /** The query has one term, which is an entry. */
        ENTRY,
        /** The query has one term. */
        CONCEPT,
        COMBINATION,
        /** A combination that returns only its first instance, and the total. */
        FIRST
    }

    private final HistoryClients clients;
    private final History history;
    private final SplittableRandom random;
    private final List<Watcher> watchers = new ArrayList<>();
    private final Map<SimulatedNode, SimulatedDns> resolvers = new HashMap<>();
    private final Set<SimulatedNode> readers = new HashSet<>();

    HistoryReads(HistoryClients clients) {
        this.clients = clients;
        this.history = clients.history;
        this.random = clients.random;
    }

    void start() {
        watchers.add(new Watcher(Form.ENTRY, Query.of(HistoryWorkload.SERVICE)));
        watchers.add(new Watcher(Form.ENTRY, Query.of(HistoryWorkload.STEADY_SERVICE)));
        watchers.add(new Watcher(Form.COMBINATION, Shop.PAYMENTS_WITHOUT_CANARIES));
        watchers.add(
                random.nextBoolean()
                        ? new Watcher(Form.CONCEPT, Shop.anyConcept(random))
                        : new Watcher(Form.FIRST, Shop.anyCombination(random)));
        watchers.forEach(Watcher::poll);
        clients.every(Duration.ofSeconds(1), () -> watchers.forEach(Watcher::compare));
        clients.every(STEP, () -> clients.anyNode().ifPresent(this::readAnything));
    }

    /** Records the watches' values as final. Writes must have stopped one delay ago. */
    void finishWatches() {
        for (Watcher watcher : watchers) {
            if (!watcher.watch.finish(WATCH_DELAY)) {
                throw new AssertionError("the watch of " + watcher.query + " never got a result");
            }
        }
    }

    /** Returns the number of reads that a cache has answered. */
    long cacheHits() {
        return readers.stream().mapToLong(node -> node.cache.stats().hits()).sum();
    }

    void readAnything(SimulatedNode node) {
        readers.add(node);
        List<String> tags = HistoryWorkload.TAGS;
        switch (random.nextInt(16)) {
            case 0, 1, 2, 3, 4 -> lookUp(node);
            case 5, 6 -> lookUp(node, List.of(tags.get(random.nextInt(POPULAR_TAGS))));
            case 7 -> list(node);
            case 8 ->
                ask(node, Form.CONCEPT, Query.of(tags.get(random.nextBoolean() ? 0 : random.nextInt(tags.size()))));
            case 9, 10 -> ask(node, Form.CONCEPT, Shop.anyConcept(random));
            case 11, 12 -> ask(node, Form.COMBINATION, Shop.anyCombination(random));
            case 13 -> ask(node, Form.ENTRY, Query.of(HistoryWorkload.SERVICE).in(Shop.WITH_FALLBACK));
            case 14 -> resolve(node, Shop.anyConcept(random), "concept");
            default -> resolve(node, Query.of(HistoryWorkload.SERVICE), "service");
        }
    }

    void lookUp(SimulatedNode node) {
        List<String> entries = new ArrayList<>(List.of(HistoryWorkload.SERVICE));
        entries.addAll(HistoryWorkload.TAGS);
        // A long list is marked as a whole if one entry is uncertain, so short ones find more.
        int from = random.nextInt(entries.size());
        lookUp(node, random.nextBoolean() ? entries : entries.subList(from, Math.min(from + 3, entries.size())));
    }

    private void lookUp(SimulatedNode node, List<String> entries) {
        Read read = history.readByName(node.id);
        clients.call(node, services -> tags(services, entries, HistoryClients.in(History.DEFAULT_NAMESPACE)))
                .whenComplete((found, error) -> {
                    if (error != null) {
                        failed(read, error);
                        return;
                    }
                    Map<Query, Answer> answers = new HashMap<>();
                    entries.forEach(entry -> answers.put(Query.of(entry), answer(found, entry)));
                    read.answered(answers);
                });
    }

    private static CompletionStage<PeersByTag> tags(Services services, List<String> entries, CallContext context) {
        return services.discovery()
                .tagDiscover(entries, context)
                .exceptionallyCompose(error -> Futures.cause(error) instanceof NoPeersAvailable
                        ? CompletableFuture.completedFuture(new PeersByTag(Map.of(), DegradedReason.NONE))
                        : CompletableFuture.failedFuture(error));
    }

    private void list(SimulatedNode node) {
        Read read = history.read(node.id);
        NamesQuery query = new NamesQuery(HistoryWorkload.TAG_PREFIX, OptionalInt.empty(), Optional.empty());
        clients.call(
                        node,
                        services ->
                                services.discovery().serviceNames(query, HistoryClients.in(History.DEFAULT_NAMESPACE)))
                .whenComplete((page, error) -> {
                    if (error != null || page.mayBeIncomplete()) {
                        read.incomplete();
                    } else {
                        read.listed(HistoryWorkload.TAG_PREFIX, page.names());
                    }
                });
    }

    private CompletionStage<Answer> ask(SimulatedNode node, Form form, Query query) {
        Read read = form == Form.ENTRY ? history.readByName(node.id) : history.read(node.id);
        Query spelled = Shop.anySpelling(query, random);
        String term = spelled.all().get(0);
        CallContext context = HistoryClients.in(query.namespaces().get(0));
        return clients.call(node, services -> switch (form) {
                    case ENTRY -> tags(services, query.all(), context).thenApply(found -> answer(found, term));
                    case CONCEPT ->
                        services.queries()
                                .matches(MatchQuery.parse(term), Selector.NONE, Optional.empty(), context)
                                .thenApply(this::answer);
                    case COMBINATION, FIRST ->
                        services.queries()
                                .query(combination(form, spelled), context)
                                .thenApply(this::answer);
                })
                .whenComplete((answer, error) -> {
                    if (error == null) {
                        read.answered(Map.of(query, answer));
                    } else if (Futures.cause(error) instanceof InvalidArgument) {
                        // The node denies that the concept exists.
                        read.answered(Map.of(query, Answer.NONE));
                    } else {
                        failed(read, error);
                    }
                });
    }

    private static InstanceQuery combination(Form form, Query query) {
        return InstanceQuery.builder()
                .all(query.all())
                .not(query.not())
                .limit(form == Form.FIRST ? 1 : InstanceQuery.LIMIT_DEFAULT)
                .build();
    }

    private void resolve(SimulatedNode node, Query query, String kind) {
        String via = node.id + " (DNS)";
        Read read = kind.equals("service") ? history.readByName(via) : history.read(via);
        String name = Shop.dnsName(query, kind);
        clients.call(
                        node,
                        services -> resolvers
                                .computeIfAbsent(node, at -> new SimulatedDns(services, at::schedule))
                                .ports(name))
                .whenComplete((ports, error) -> {
                    if (error != null) {
                        read.failed(error);
                    } else if (ports.isEmpty()) {
                        read.marked();
                    } else {
                        List<String> names =
                                ports.get().stream().map(clients::nameAt).toList();
                        read.answered(Map.of(query, Answer.of(names, Answer.Mark.NONE)));
                    }
                });
    }

    private void failed(Read read, Throwable error) {
        clients.expect(error);
        read.failed(error);
    }

    private Answer answer(PeersByTag found, String entry) {
        return answer(found.peers().getOrDefault(entry, List.of()).stream().map(InstanceView::instance), found);
    }

    private Answer answer(SemanticDiscoverResult found) {
        return answer(
                found.found().stream().flatMap(match -> match.peers().stream()).map(InstanceView::instance), found);
    }

    private Answer answer(QueryResult found) {
        Answer listed = answer(found.instances().stream().map(RankedInstance::instance), found);
        return new Answer(listed.instances(), found.total(), listed.mark());
    }

    private Answer answer(Stream<Instance> instances, Degradable result) {
        return Answer.of(
                instances.map(clients::nameOf).toList(),
                Answer.Mark.valueOf(result.degradedReason().name()));
    }

    /** A long poll. After a failure, and now and then without one, it resumes on any node. */
    private final class Watcher {
        private final Form form;
        private final Query query;
        private final Query spelled;
        private final Watch watch;
        private Optional<String> token = Optional.empty();
        private Optional<SimulatedNode> node = Optional.empty();

        Watcher(Form form, Query query) {
            this.form = form;
            this.query = query;
            this.spelled = Shop.anySpelling(query, random);
            this.watch = history.watch(query, WATCH_DELAY);
        }

        void poll() {
            if (node.isEmpty() || random.nextInt(40) == 0) {
                node = clients.anyNode();
            }
            node.ifPresentOrElse(this::poll, () -> clients.cluster.at(STEP, this::poll));
        }

        private void poll(SimulatedNode at) {
            clients.call(at, services -> start(services.watches())).whenComplete((update, error) -> {
                if (error == null) {
                    token = Optional.of(update.token());
                    watch.responded();
                    update.tags()
                            .map(found -> answer(found, query.all().get(0)))
                            .or(() -> update.semantic().map(HistoryReads.this::answer))
                            .or(() -> update.query().map(HistoryReads.this::answer))
                            .ifPresent(answer -> watch.delivered(at.id, answer));
                } else {
                    clients.expect(error);
                    watch.failed();
                    node = Optional.empty();
                }
                clients.cluster.at(STEP, this::poll);
            });
        }

        private CompletionStage<WatchService.Update> start(WatchService watches) {
            WatchService.Position position = new WatchService.Position(token, false);
            Optional<Duration> wait = Optional.of(POLL_WAIT);
            CallContext context = HistoryClients.in(query.namespaces().get(0));
            return switch (form) {
                case ENTRY -> watches.watchTags(query.all(), position, wait, context);
                case CONCEPT ->
                    watches.watchSemantic(
                            MatchQuery.parse(spelled.all().get(0)), Optional.empty(), position, wait, context);
                case COMBINATION, FIRST -> watches.watchQuery(combination(form, spelled), position, wait, context);
            };
        }

        void compare() {
            node.ifPresent(at -> ask(at, form, query).whenComplete((answer, error) -> {
                if (error == null) {
                    watch.compare(answer);
                } else {
                    watch.lookupFailed();
                }
            }));
        }
    }
}
