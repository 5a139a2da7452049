// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.index;

import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.Matches;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.inference.mirror.ReasonerRuns;
import io.tagbahn.client.internal.inference.mirror.SelectorEvaluator;
import io.tagbahn.client.internal.inference.mirror.TagHosts;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.QueryDeadline;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.ranking.FactHosts;
import io.tagbahn.semantics.internal.ranking.HostExplanation;
import io.tagbahn.semantics.internal.ranking.ProviderRanking;
import io.tagbahn.semantics.internal.ranking.ProviderTags;
import io.tagbahn.semantics.internal.ranking.RankedProvider;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.selection.Rejections;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Says why inference in the client selects some hosts, or does not. Each of its three steps runs on the thread of the
 * tags, after the one before has completed.
 */
final class SelectionExplanation {

    private final NamespaceTags tags;
    private final HostQuery query;
    private final Set<InstanceId> selected;
    private final List<ListedInstance> hosts;
    private final List<String> lines = new ArrayList<>();

    /** The provider of each host that a selector matches. */
    private Map<InstanceId, RankedProvider> matched = Map.of();

    /** Present for a selector with a limit. */
    private Optional<ProviderRanking> ranking = Optional.empty();

    /** Present for a selector, unless finding them has failed. */
    private Optional<Rejections> rejections = Optional.empty();

    SelectionExplanation(NamespaceTags tags, HostQuery query, Set<InstanceId> selected, List<ListedInstance> hosts) {
        this.tags = tags;
        this.query = query;
        this.selected = selected;
        this.hosts = hosts;
    }

    /** Asks the reasoner for all facts, and for those with the hosts' own predicates in case that is too much. */
    void requestFacts() {
        if (hosts.isEmpty()) {
            return;
        }
        PredicateSet own = PredicateSet.of(hosts.stream()
                .flatMap(host -> Matches.parse(host.tags()).stream())
                .filter(Statement.class::isInstance)
                .map(tag -> ((Statement) tag).predicate().value())
                .toList());
        tags.runs().keepGraph(query instanceof SparqlSelector selector ? own.union(selector.predicates()) : own);
        tags.runs().keepGraph(PredicateSet.ALL);
    }

    /** Notes the result of a selector's lookup, and finds out why the other providers are missing from it. */
    CompletableFuture<Void> judge(SparqlSelector selector, Inferred found, Lag lag) {
        ranking = found.ranking().filter(_ -> ProviderRanking.hasLimit(selector));
        lag.consulted().stream()
                .filter(consulted -> consulted.source().equals(tags))
                .forEach(own -> matched = Matches.providersOf(hosts, selector, own.providers(), closure()));
        FactGraph graph = tags.runs().graph().map(ReasonerRuns.Graph::facts).orElse(null);
        if (graph == null) {
            return CompletableFuture.completedFuture(null);
        }
        ClientContext client = tags.client();
        SelectorEvaluator runs = tags.selectors();
        FactHosts facts = FactHosts.of(
                selector,
                graph,
                new ProviderTags(tags.indexOfGraph(), tags.runs().descriptions()));
        return new TagHosts(
                        client,
                        new QueryDeadline(client.nanos(), client.config().inference()))
                .fetch(facts.tags().distinct().toList())
                .thenCompose(peers -> runs.queue()
                        .submit(
                                selector.text(),
                                Urgency.AWAITED,
                                () -> graph.with(facts.disputes(graph, peers.instances()))
                                        .explain(
                                                selector.at(client.clock()),
                                                runs.budget(
                                                        selector, client.nanos().getAsLong(), graph.limits()))))
                .thenAccept(all -> rejections = Optional.of(all))
                .exceptionally(error -> {
                    lines.add("the conditions of the query could not be tested singly: "
                            + Failures.of(error).getMessage());
                    return null;
                });
    }

    /** Returns a sentence about each host. The facts follow once for all hosts that have the same tags. */
    List<String> lines() {
        tags.runs().failure().ifPresent(failure -> {
            throw failure;
        });
        Set<InstanceId> matching = query instanceof MatchQuery match
                ? SemanticAnswers.ids(Matches.amongRecords(hosts, match, closure()))
                : matched.keySet();
        Map<InstanceId, RankedProvider> rejected = rejections
                .map(all -> Matches.providersOf(hosts, (SparqlSelector) query, all.providers(), closure()))
                .orElse(Map.of());
        Optional<ReasonerRuns.Graph> graph = tags.runs().graph();
        PredicateSet queried = graph.map(ReasonerRuns.Graph::queried).orElse(PredicateSet.ALL);
        Map<Instance, List<Tag>> tagsByHost = new HashMap<>();
        hosts.forEach(host -> tagsByHost.put(host.instance(), Matches.parse(host.tags())));
        lines.addAll(new HostExplanation(query, selected, matching, matched, ranking, rejections, rejected)
                .lines(tagsByHost, closure(), graph.map(ReasonerRuns.Graph::facts), queried));
        if (!queried.isAll() && !hosts.isEmpty()) {
            lines.add("the reasoner has no room for all facts, so those that other hosts state about these providers"
                    + " may be missing");
        }
        return lines;
    }

    private TermClosure closure() {
        return tags.index().orElseThrow().closure();
    }
}
