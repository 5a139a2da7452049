// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.index;

import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.Matches;
import io.tagbahn.client.internal.inference.mirror.SelectorEvaluator;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.OntologyBudget;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.ranking.HostExplanation;
import io.tagbahn.semantics.internal.ranking.HostSnapshot;
import io.tagbahn.semantics.internal.ranking.ProviderRanking;
import io.tagbahn.semantics.internal.ranking.RankedProvider;
import io.tagbahn.semantics.internal.ranking.Selection;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.selection.Providers;
import io.tagbahn.semantics.internal.selection.Rejections;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** One {@link Selection} among a fixed list of hosts. It makes no call to a registry. Immutable and thread-safe. */
public final class SnapshotSelection {

    private final SparqlSelector selector;

    /** Has the time of the selection, so that an explanation is about the same moment. */
    private final SparqlSelector timed;

    private final HostSnapshot snapshot;
    private final Inferred found;

    /**
     * Runs the reasoner and the query.
     *
     * @throws InvalidArgument if the selector is refused, or either of them fails or exceeds a limit
     */
    public SnapshotSelection(TagReasoner reasoner, List<ListedInstance> hosts, SparqlSelector selector) {
        this.selector = selector.requireComplete();
        this.timed = selector.at(InstantSource.system());
        this.snapshot = snapshotOf(reasoner, hosts);
        this.found = runQuery(budget -> {
            snapshot.graph().checkNegations(selector, Set.of());
            return Inferred.of(
                    Selection.select(snapshot, timed, budget), closure().version(), DegradedReason.NONE);
        });
    }

    /** As with a registry, the facts of all hosts count, but only hosts that are up are found. */
    private static HostSnapshot snapshotOf(TagReasoner reasoner, List<ListedInstance> hosts) {
        HostSnapshot all =
                HostSnapshot.of(reasoner.querying(PredicateSet.ALL), tagsOf(hosts), OntologyBudget.forTagReasoner());
        Map<String, List<Instance>> up = new HashMap<>(all.hosts());
        up.replaceAll((_, ofTag) -> ofTag.stream()
                .filter(host -> host.status() == InstanceStatus.UP)
                .toList());
        return new HostSnapshot(all.graph(), all.tags(), up);
    }

    public Inferred found() {
        return found;
    }

    /** Says for each host why it is among the selected ones, or is not, and what the reasoner knows about it. */
    public List<String> explain(Set<InstanceId> selected, List<ListedInstance> hosts) {
        Providers providers = runQuery(
                budget -> snapshot.graph().with(snapshot.disputesFor(timed)).select(timed, budget));
        Rejections rejections = runQuery(budget -> Selection.explain(snapshot, timed, budget));
        Map<InstanceId, RankedProvider> matched = Matches.providersOf(hosts, timed, providers, closure());
        HostExplanation explanation = new HostExplanation(
                timed,
                selected,
                matched.keySet(),
                matched,
                found.ranking().filter(_ -> ProviderRanking.hasLimit(timed)),
                Optional.of(rejections),
                Matches.providersOf(hosts, timed, rejections.providers(), closure()));
        return explanation.lines(tagsOf(hosts), closure(), Optional.of(snapshot.graph()), PredicateSet.ALL);
    }

    private static Map<Instance, List<Tag>> tagsOf(List<ListedInstance> hosts) {
        return hosts.stream().collect(Collectors.toMap(ListedInstance::instance, host -> Matches.parse(host.tags())));
    }

    private TermClosure closure() {
        return snapshot.tags().index().closure();
    }

    /** Runs a query within the reasoner's limits, on a thread whose stack is large enough. */
    private <T> T runQuery(Function<Budget, T> query) {
        ReasoningLimits limits = snapshot.graph().limits();
        Budget budget = new Budget(
                limits.size(),
                System::nanoTime,
                limits.time(),
                () -> new InvalidArgument(
                        ReasoningLimits.TIME,
                        "the query " + selector + " did not finish within "
                                + limits.time().toMillis()
                                + " ms and was stopped; make its patterns more selective, or raise the limit"));
        CompletableFuture<T> result = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return query.apply(budget);
                    } catch (RuntimeException | StackOverflowError e) {
                        throw SelectorEvaluator.asInvalidQuery(selector, e);
                    }
                },
                task -> Threads.daemon("tagbahn-client-sparql", FactGraph.STACK_BYTES, task)
                        .start());
        return Failures.await(result, limits.time());
    }
}
