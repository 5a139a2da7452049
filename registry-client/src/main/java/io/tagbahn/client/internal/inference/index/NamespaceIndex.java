// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.index;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.cache.HostRecords;
import io.tagbahn.client.internal.inference.mirror.CatalogMirror;
import io.tagbahn.client.internal.inference.mirror.Consulted;
import io.tagbahn.client.internal.inference.mirror.ForeignFacts;
import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.Matches;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.inference.mirror.SelectorEvaluator;
import io.tagbahn.client.internal.inference.mirror.TagHosts;
import io.tagbahn.client.internal.transport.QueryDeadline;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.TagPeers;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.ranking.FactHosts;
import io.tagbahn.semantics.internal.ranking.HostJoin;
import io.tagbahn.semantics.internal.ranking.ProviderRanking;
import io.tagbahn.semantics.internal.ranking.ProviderTags;
import io.tagbahn.semantics.internal.ranking.Selection;
import io.tagbahn.semantics.internal.ranking.TaggedHosts;
import io.tagbahn.semantics.internal.selection.Disputes;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.selection.Providers;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Answers a {@code SemanticIndex}'s queries in one namespace: it finds the matching tags and fetches their hosts.
 * Thread-safe.
 */
final class NamespaceIndex {

    /** The most queries whose last hosts are remembered. Beyond it, the least recently used query is forgotten. */
    private static final int QUERIES_MAX = 1_000;

    /** The most hosts that are remembered in all, apart from those of the last query. */
    private static final int HOSTS_MAX = 100_000;

    /** How often one lookup checks for tags that have appeared while it was fetching hosts. */
    private static final int RECHECKS_MAX = 3;

    private final NamespaceTags tags;

    @GuardedBy("this")
    private final Map<HostQuery, Set<InstanceId>> lastHosts = new LinkedHashMap<>(16, 0.75f, true);

    @GuardedBy("this")
    private int hostCount;

    NamespaceIndex(NamespaceTags tags) {
        this.tags = tags;
    }

    NamespaceTags tags() {
        return tags;
    }

    /**
     * Completes when the tags that have been read are indexed under the latest ontologies, or when the reasoner is
     * overdue.
     */
    CompletableFuture<Void> awaitIndex(CompletableFuture<Void> tagsRead, Lag lag) {
        return tagsRead.thenComposeAsync(
                done -> {
                    tags.applyOntologies();
                    return tags.runs()
                            .withheld()
                            .recheck()
                            .thenCompose(checked -> tags.runs().await(lag));
                },
                tags.thread());
    }

    /** @param tagsRead a {@linkplain CatalogMirror#refresh refresh} that began after the lookup did */
    CompletableFuture<Inferred> answer(
            HostQuery query, CompletableFuture<Void> tagsRead, QueryDeadline deadline, Lag lag) {
        return awaitIndex(tagsRead, lag)
                .thenComposeAsync(
                        done -> prepare(query, deadline, lag)
                                .thenCompose(search -> search.start().thenCompose(search::checkDepartures)),
                        tags.thread());
    }

    /** Runs the query of a selector. The whole lookup uses that one result, so that its ranks are comparable. */
    private CompletableFuture<Search> prepare(HostQuery query, QueryDeadline deadline, Lag lag) {
        return tags.selectors()
                .of(query)
                .map(result -> result.await(lag)
                        .<Search>thenApply(done -> new SelectorSearch(
                                (SparqlSelector) query,
                                result.latest(lag).orElseThrow(NamespaceIndex::closed),
                                deadline,
                                lag)))
                .orElseGet(
                        () -> CompletableFuture.completedFuture(new ConceptSearch((MatchQuery) query, deadline, lag)));
    }

    private synchronized Set<InstanceId> lastHosts(HostQuery query) {
        return lastHosts.getOrDefault(query, Set.of());
    }

    private synchronized void remember(HostQuery query, Set<InstanceId> hosts) {
        hostCount += hosts.size() - lastHosts(query).size();
        lastHosts.put(query, hosts);
        Iterator<Set<InstanceId>> oldest = lastHosts.values().iterator();
        while (lastHosts.size() > QUERIES_MAX || hostCount - hosts.size() > HOSTS_MAX) {
            hostCount -= oldest.next().size();
            oldest.remove();
        }
    }

    private TagIndex index() {
        return tags.index().orElseThrow(NamespaceIndex::closed);
    }

    private static Unreachable closed() {
        return new Unreachable("the copy of the tags is closed");
    }

    private static Inferred markIncomplete(Inferred found) {
        return found.withMarksOf(SemanticAnswers.marked(found.examined(), DegradedReason.INCOMPLETE, Freshness.NOW));
    }

    /** The steps of one lookup. Each starts when the one before has completed, so they need no lock. */
    private abstract class Search {
        final Lag lag;
        final Set<String> fetched = new HashSet<>();
        TagPeers hosts = new TagPeers(Map.of(), false);
        DegradedReason catalogReason = DegradedReason.NONE;

        /** The result of a selector's query if no hosts disagree. */
        Providers undisputed = Providers.NONE;

        private final HostQuery query;
        private final QueryDeadline deadline;
        private final Set<InstanceId> expected;
        private int rechecks;
        private boolean isRecheckDue;

        Search(HostQuery query, QueryDeadline deadline, Lag lag) {
            this.query = query;
            this.deadline = deadline;
            this.lag = lag;
            this.expected = lastHosts(query);
        }

        /** Runs on the tags' thread. */
        CompletableFuture<Inferred> start() {
            return match();
        }

        /** Finds the matching tags in an index, and fetches the hosts of those that are new to this lookup. */
        abstract CompletableFuture<Inferred> matchIn(TagIndex index);

        /** Returns a later result, with the hosts that only an earlier one has. */
        abstract Inferred merge(Inferred later, Inferred earlier);

        /** Returns a result with those of some further hosts that match. */
        abstract Inferred add(Inferred found, Collection<ListedInstance> records);

        final CompletableFuture<Inferred> match() {
            TagIndex index = index();
            catalogReason = catalogReason.worst(tags.entries().degradedReason());
            tags.runs().failure().ifPresent(lag::reasoningFailed);
            tags.runs().withheld().noteLag(lag);
            return matchIn(index);
        }

        final CompletableFuture<Inferred> matchAgain() {
            return CompletableFuture.completedFuture(this).thenComposeAsync(Search::match, tags.thread());
        }

        /** Completes with whether any of the tags was new to this lookup. */
        final CompletableFuture<Boolean> fetch(Stream<String> wanted) {
            List<String> unknown = wanted.filter(fetched::add).toList();
            return new TagHosts(tags.client(), deadline).fetch(unknown).thenApply(found -> {
                hosts = TagHosts.union(hosts, found);
                isRecheckDue |= !unknown.isEmpty();
                return !unknown.isEmpty();
            });
        }

        /** Finds the hosts that have moved to a new tag between the read of the tags and the read of the hosts. */
        final CompletableFuture<Inferred> recheck(TagIndex used, Inferred found) {
            if (!isRecheckDue || rechecks++ >= RECHECKS_MAX || !tags.entries().isIncremental()) {
                return CompletableFuture.completedFuture(found);
            }
            isRecheckDue = false;
            return tags.entries()
                    .refresh()
                    .thenCompose(done -> index().equals(used)
                            ? CompletableFuture.completedFuture(found)
                            : matchAgain().thenApply(later -> merge(later, found)))
                    .exceptionally(error -> markIncomplete(found));
        }

        /**
         * Reads the {@link HostRecords} of the hosts that were in the previous answer but are missing from this one,
         * and adds back those that still match.
         */
        final CompletableFuture<Inferred> checkDepartures(Inferred found) {
            Set<InstanceId> ids = SemanticAnswers.ids(found.examined());
            List<InstanceId> departed =
                    expected.stream().filter(id -> !ids.contains(id)).toList();
            if (departed.isEmpty()
                    || (query instanceof MatchQuery match
                            && found.examined().matches().size() >= match.limit())) {
                remember(query, ids);
                return CompletableFuture.completedFuture(found);
            }
            if (found.examined().mayBeIncomplete()) {
                return CompletableFuture.completedFuture(found); // the next complete answer checks them
            }
            return HostRecords.read(tags.client().calls(), CallContext::inBackground, departed)
                    .thenApplyAsync(records -> correct(found, records), tags.thread())
                    .exceptionally(error -> markIncomplete(found));
        }

        private Inferred correct(Inferred found, HostRecords records) {
            Inferred corrected = add(found, records.available().values());
            Set<InstanceId> ids = SemanticAnswers.ids(corrected.examined());
            boolean isCurrent = tags.selectors()
                    .of(query)
                    .map(result -> result.current().equals(Optional.of(undisputed)))
                    .orElse(true);
            boolean isUndecided = ids.addAll(records.unknown());
            for (ListedInstance host : records.available().values()) {
                isUndecided |= (!isCurrent || tags.hasUnreadFacts(host))
                        && ids.add(host.instance().id());
            }
            remember(query, ids);
            return isUndecided ? markIncomplete(corrected) : corrected;
        }
    }

    private final class ConceptSearch extends Search {
        private final MatchQuery query;
        private int tagsMax;

        ConceptSearch(MatchQuery query, QueryDeadline deadline, Lag lag) {
            super(query, deadline, lag);
            this.query = query;
            this.tagsMax = query.limit();
        }

        @Override
        CompletableFuture<Inferred> matchIn(TagIndex index) {
            Matches matches = Matches.of(index, query, tagsMax);
            lag.consulted(new Consulted(tags, matches));
            return fetch(Stream.concat(matches.tags().stream(), explainedFacts(matches)))
                    .thenCompose(_ -> {
                        SemanticAnswer answer = markForeignFacts(matches.answer(hosts, catalogReason));
                        if (matches.isTooNarrowFor(answer)) {
                            tagsMax = matches.widerTagsMax();
                            return matchAgain();
                        }
                        return recheck(index, new Inferred(answer));
                    });
        }

        private Stream<String> explainedFacts(Matches matches) {
            return tags.explainsFacts(query)
                    ? matches.result().matches().stream()
                            .flatMap(match -> ForeignFacts.candidates(match.tag(), match.explanation(), tags.entries()))
                    : Stream.empty();
        }

        private SemanticAnswer markForeignFacts(SemanticAnswer answer) {
            if (!tags.explainsFacts(query) || hosts.mayBeIncomplete()) {
                return answer;
            }
            List<SemanticMatch> marked = ForeignFacts.mark(
                    answer.matches(),
                    tags.entries(),
                    fact -> Optional.of(hosts.instances().getOrDefault(fact, List.of())));
            return SemanticAnswers.withMatches(answer, marked);
        }

        @Override
        Inferred merge(Inferred later, Inferred earlier) {
            return new Inferred(SemanticAnswers.marked(
                    tags.merge(query, later.examined(), earlier.examined()),
                    later.examined().degradedReason().worst(earlier.examined().degradedReason()),
                    Freshness.NOW));
        }

        @Override
        Inferred add(Inferred found, Collection<ListedInstance> records) {
            return merge(found, new Inferred(Matches.amongRecords(records, query, index().closure())));
        }
    }

    /** Feeds the steps of a {@link Selection} with the hosts that it asks for. */
    private final class SelectorSearch extends Search implements TaggedHosts {
        private final SparqlSelector selector;

        /** The tags whose hosts the last ranking has asked for. */
        private final Set<String> examined = new LinkedHashSet<>();

        private Providers providers;
        private ProviderTags providerTags =
                new ProviderTags(index(), tags.runs().descriptions());

        SelectorSearch(SparqlSelector selector, Providers undisputed, QueryDeadline deadline, Lag lag) {
            super(selector, deadline, lag);
            this.selector = selector;
            this.undisputed = undisputed;
            this.providers = undisputed;
        }

        @Override
        CompletableFuture<Inferred> start() {
            return tags.runs().graph().map(graph -> judge(graph.facts())).orElseGet(this::match);
        }

        /** Runs the query again if hosts disagree on the statements that it reads. */
        private CompletableFuture<Inferred> judge(FactGraph graph) {
            FactHosts facts = FactHosts.of(
                    selector,
                    graph,
                    new ProviderTags(tags.indexOfGraph(), tags.runs().descriptions()));
            if (facts.isEmpty()) {
                return match();
            }
            rank(); // usually no hosts disagree, so one fetch serves both steps
            return fetch(Stream.concat(examined.stream(), facts.tags()))
                    .thenCompose(_ -> selectAmong(graph, facts.disputes(graph, hosts.instances())))
                    .thenCompose(_ -> matchAgain());
        }

        private CompletableFuture<Void> selectAmong(FactGraph graph, Disputes disputes) {
            if (disputes.equals(Disputes.NONE)) {
                return CompletableFuture.completedFuture(null);
            }
            long askedNanos = tags.client().nanos().getAsLong();
            SelectorEvaluator runs = tags.selectors();
            return runs.queue()
                    .submit(
                            selector.text(),
                            Urgency.AWAITED,
                            () -> runs.select(selector, graph.with(disputes), askedNanos))
                    .thenAccept(found -> providers = found);
        }

        @Override
        CompletableFuture<Inferred> matchIn(TagIndex index) {
            providerTags = providerTags.plus(index);
            Inferred before = rank();
            return fetch(examined.stream()).thenCompose(hasFetched -> {
                Inferred found = hasFetched ? rank() : before;
                return mustFetch() ? matchAgain() : recheck(index, found);
            });
        }

        private Inferred rank() {
            examined.clear();
            ProviderRanking ranking = Selection.rank(new HostJoin(selector, providers, providerTags, this));
            lag.consulted(new Consulted(tags, providers, examined.size(), providerTags.descriptions()));
            return Inferred.of(
                    ranking, providerTags.index().closure().version(), catalogReason.worst(hosts.degradedReason()));
        }

        @Override
        public List<Instance> hostsOf(String tag, int rank) {
            examined.add(tag);
            return hosts.instances().getOrDefault(tag, List.of());
        }

        @Override
        public boolean mustFetch() {
            return !fetched.containsAll(examined);
        }

        @Override
        Inferred merge(Inferred later, Inferred earlier) {
            return later; // it was ranked among the tags and hosts of both
        }

        @Override
        Inferred add(Inferred found, Collection<ListedInstance> records) {
            Map<String, List<Instance>> added = Matches.byEntry(records);
            Set<InstanceId> ids =
                    records.stream().map(host -> host.instance().id()).collect(Collectors.toSet());
            added.forEach((entry, all) -> all.addAll(
                    0,
                    hostsOf(entry, 0).stream()
                            .filter(host -> !ids.contains(host.id()))
                            .toList()));
            hosts = TagHosts.union(hosts, new TagPeers(added, false));
            TagIndex index = providerTags.index();
            providerTags = providerTags
                    .plus(TagIndex.of(index().closure(), Matches.parse(added.keySet())))
                    .plus(index);
            return rank();
        }
    }
}
