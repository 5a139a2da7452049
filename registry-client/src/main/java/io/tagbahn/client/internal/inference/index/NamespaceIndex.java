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
import io.tagbahn.client.internal.inference.mirror.ProviderRanking;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.inference.mirror.ReasonerRuns;
import io.tagbahn.client.internal.inference.mirror.TagHosts;
import io.tagbahn.client.internal.inference.selectors.FactHosts;
import io.tagbahn.client.internal.inference.selectors.ProviderTags;
import io.tagbahn.client.internal.transport.QueryDeadline;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.TagPeers;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.selection.Disputes;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.selection.Providers;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Answers a {@code SemanticIndex}'s queries in one namespace: it selects the matching tags and fetches their hosts. Thread-safe. */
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

    /** Completes when the tags that have been read are indexed under the latest ontologies, or the reasoner is overdue. */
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
        Search search = new Search(query, deadline, lag);
        return awaitIndex(tagsRead, lag)
                .thenComposeAsync(done -> search.start(), tags.thread())
                .thenCompose(search::checkDepartures)
                .thenApply(search::rank);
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

    /** The steps of one lookup. Each starts when the one before has completed, so they need no lock. */
    private final class Search {
        private final HostQuery query;
        private final QueryDeadline deadline;
        private final Lag lag;
        private final Set<InstanceId> expected;
        private final Set<String> fetched = new HashSet<>();
        private TagPeers hosts = new TagPeers(Map.of(), false);
        private Providers providers = Providers.NONE;
        private Providers examined = Providers.NONE;

        /** The query's result if no hosts disagree. */
        private Providers undisputed = Providers.NONE;

        private Optional<FactGraph> graph = Optional.empty();

        /** Present until the hosts of the query's statements are known. */
        private Optional<FactHosts> unjudged = Optional.empty();

        private int tagsMax;
        private int rechecks;

        Search(HostQuery query, QueryDeadline deadline, Lag lag) {
            this.query = query;
            this.deadline = deadline;
            this.lag = lag;
            this.expected = lastHosts(query);
            this.tagsMax = Matches.firstTagsMax(query);
        }

        /** Runs the query of a selector first. The whole lookup uses that one result, so that its ranks are comparable. */
        CompletableFuture<SemanticAnswer> start() {
            return tags.selectors()
                    .of(query)
                    .map(result -> result.await(lag).thenCompose(done -> {
                        providers =
                                result.latest(lag).orElseThrow(() -> new Unreachable("the copy of the tags is closed"));
                        undisputed = providers;
                        graph = tags.runs().graph().map(ReasonerRuns.Graph::facts);
                        unjudged = graph.map(facts -> FactHosts.of(
                                        (SparqlSelector) query,
                                        facts,
                                        new ProviderTags(
                                                tags.indexOfGraph(), tags.runs().descriptions())))
                                .filter(facts -> !facts.isEmpty());
                        return match();
                    }))
                    .orElseGet(this::match);
        }

        /** Selects the matching tags, and fetches the hosts of those that are new to this lookup. Runs on the tags' thread. */
        CompletableFuture<SemanticAnswer> match() {
            TagIndex index = index();
            DegradedReason catalogReason = tags.entries().degradedReason();
            tags.runs().failure().ifPresent(lag::reasoningFailed);
            tags.runs().withheld().noteLag(lag);
            Matches matches = Matches.of(index, query, providers, tagsMax);
            examined = matches.examined();
            lag.consulted(new Consulted(tags, matches));
            List<String> unknown = Stream.of(
                            matches.tags().stream(),
                            explainedFacts(matches),
                            unjudged.stream().flatMap(FactHosts::tags))
                    .flatMap(some -> some)
                    .filter(fetched::add)
                    .toList();
            return new TagHosts(tags.client(), deadline).fetch(unknown).thenCompose(found -> {
                hosts = TagHosts.union(hosts, found);
                Disputes disputes = findDisputes();
                if (!disputes.equals(Disputes.NONE)) {
                    return selectAmong(disputes).thenCompose(done -> matchAgain());
                }
                SemanticAnswer answer = markForeignFacts(matches.answer(hosts, catalogReason));
                if (matches.isTooNarrowFor(answer)) {
                    tagsMax = matches.widerTagsMax();
                    return matchAgain();
                }
                return unknown.isEmpty() ? CompletableFuture.completedFuture(answer) : recheck(index, answer);
            });
        }

        private Disputes findDisputes() {
            List<FactHosts> facts = unjudged.stream().toList();
            unjudged = Optional.empty();
            return facts.isEmpty()
                    ? Disputes.NONE
                    : FactHosts.disputes(
                            facts,
                            graph.orElseThrow(),
                            tag -> Optional.of(hosts.instances().getOrDefault(tag, List.of())),
                            Set.of());
        }

        private CompletableFuture<Void> selectAmong(Disputes disputes) {
            SparqlSelector selector = (SparqlSelector) query;
            long askedNanos = tags.client().nanos().getAsLong();
            return tags.selectors()
                    .queue()
                    .submit(
                            selector.text(),
                            Urgency.AWAITED,
                            () -> tags.selectors()
                                    .select(selector, graph.orElseThrow().with(disputes), askedNanos))
                    .thenAccept(found -> providers = found);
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

        private TagIndex index() {
            return tags.index().orElseThrow(() -> new Unreachable("the copy of the tags is closed"));
        }

        private CompletableFuture<SemanticAnswer> matchAgain() {
            return CompletableFuture.completedFuture(this).thenComposeAsync(Search::match, tags.thread());
        }

        /** Finds the hosts that have moved to a new tag between the read of the tags and the read of the hosts. */
        private CompletableFuture<SemanticAnswer> recheck(TagIndex used, SemanticAnswer answer) {
            if (rechecks++ >= RECHECKS_MAX || !tags.entries().isIncremental()) {
                return CompletableFuture.completedFuture(answer);
            }
            return tags.entries()
                    .refresh()
                    .thenCompose(done -> index().equals(used)
                            ? CompletableFuture.completedFuture(answer)
                            : matchAgain().thenApply(later -> merge(later, answer)))
                    .exceptionally(error -> markIncomplete(answer));
        }

        /**
         * Reads the {@link HostRecords} of the hosts that were in the previous answer but are missing from this one,
         * and adds back those that still match.
         */
        CompletableFuture<SemanticAnswer> checkDepartures(SemanticAnswer answer) {
            Set<InstanceId> found = SemanticAnswers.ids(answer);
            List<InstanceId> departed =
                    expected.stream().filter(id -> !found.contains(id)).toList();
            if (departed.isEmpty() || answer.matches().size() >= Matches.tagLimit(query)) {
                remember(query, found);
                return CompletableFuture.completedFuture(answer);
            }
            if (answer.mayBeIncomplete()) {
                return CompletableFuture.completedFuture(answer); // the next complete answer checks them
            }
            return HostRecords.read(tags.client().calls(), CallContext::inBackground, departed)
                    .thenApplyAsync(records -> correct(answer, records), tags.thread())
                    .exceptionally(error -> markIncomplete(answer));
        }

        Inferred rank(SemanticAnswer answer) {
            return query instanceof SparqlSelector selector
                    ? new Inferred(answer, Optional.of(ProviderRanking.of(selector, providers, answer.matches())))
                    : new Inferred(answer);
        }

        private SemanticAnswer correct(SemanticAnswer answer, HostRecords records) {
            SemanticAnswer corrected = merge(
                    answer, Matches.amongRecords(records.available().values(), query, examined, index().closure()));
            Set<InstanceId> ids = SemanticAnswers.ids(corrected);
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

        private SemanticAnswer merge(SemanticAnswer answer, SemanticAnswer other) {
            return SemanticAnswers.marked(
                    tags.merge(query, answer, other),
                    answer.degradedReason().worst(other.degradedReason()),
                    Freshness.NOW);
        }

        private static SemanticAnswer markIncomplete(SemanticAnswer answer) {
            return SemanticAnswers.marked(answer, DegradedReason.INCOMPLETE, Freshness.NOW);
        }
    }
}
