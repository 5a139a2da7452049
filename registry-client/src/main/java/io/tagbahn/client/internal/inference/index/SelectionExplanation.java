// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.index;

import io.tagbahn.client.internal.inference.mirror.Matches;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.ReasonerRuns;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Statement;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.ranking.ProviderRanking;
import io.tagbahn.semantics.internal.ranking.RankedProvider;
import io.tagbahn.semantics.internal.reasoning.ProviderFacts;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.selection.Providers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Says why inference in the client selects the instances of a service, or does not. Confined to the thread of the tags. */
record SelectionExplanation(
        NamespaceTags tags,
        HostQuery query,
        Set<InstanceId> selected,
        Providers providers,
        Optional<ProviderRanking> ranking) {

    /** Asks the reasoner for all facts, and for those with the hosts' own predicates in case that is too much. */
    static void requestFacts(ReasonerRuns runs, HostQuery query, List<ListedInstance> hosts) {
        PredicateSet own = PredicateSet.of(hosts.stream()
                .flatMap(host -> Matches.parse(host.tags()).stream())
                .filter(Statement.class::isInstance)
                .map(tag -> ((Statement) tag).predicate().value())
                .toList());
        runs.keepGraph(query instanceof SparqlSelector selector ? own.union(selector.predicates()) : own);
        runs.keepGraph(PredicateSet.ALL);
    }

    /** Returns a sentence about each host. The facts follow once for all hosts that have the same tags. */
    List<String> of(List<ListedInstance> hosts) {
        TermClosure closure = tags.index().orElseThrow().closure();
        Set<InstanceId> matching = Matches.matching(hosts, query, providers, closure);
        PredicateSet queried =
                tags.runs().graph().map(ReasonerRuns.Graph::queried).orElse(PredicateSet.ALL);
        List<String> lines = new ArrayList<>();
        hosts.stream()
                .sorted(Comparator.comparing(host -> host.instance().id()))
                .collect(
                        Collectors.groupingBy(host -> Set.copyOf(host.tags()), LinkedHashMap::new, Collectors.toList()))
                .forEach((entries, replicas) -> {
                    replicas.forEach(
                            host -> lines.add(host.instance().id() + " " + verdict(host.instance(), matching)));
                    ProviderFacts.of(
                                    replicas.get(0).instance().serviceName(),
                                    Matches.parse(entries),
                                    closure,
                                    tags.runs().graph().map(ReasonerRuns.Graph::facts),
                                    queried)
                            .forEach(fact -> lines.add("  " + fact));
                });
        if (!queried.isAll()) {
            lines.add(
                    "the reasoner has no room for all facts, so those that other hosts state about these providers may be missing");
        }
        return lines;
    }

    private String verdict(Instance host, Set<InstanceId> matching) {
        if (selected.contains(host.id())) {
            return "is selected"
                    + providerOf(host, ProviderRanking::selected)
                            .map(this::tiesOf)
                            .orElse("");
        } else if (!host.canTakeCalls()) {
            return "is not selected, and cannot take calls: its "
                    + (host.status() == InstanceStatus.UP ? "weight is 0" : "status is " + host.status());
        }
        return matching.contains(host.id())
                ? "matches, but other providers fill the limit"
                        + providerOf(host, ProviderRanking::backups)
                                .map(this::asBackup)
                                .orElse("")
                : "does not match";
    }

    private Optional<RankedProvider> providerOf(Instance host, Function<ProviderRanking, List<RankedProvider>> part) {
        return ranking.map(part).orElse(List.of()).stream()
                .filter(provider ->
                        provider.hosts().stream().anyMatch(each -> each.id().equals(host.id())))
                .findFirst();
    }

    private String tiesOf(RankedProvider provider) {
        int versions = provider.versions();
        return selectedTie(provider).map(other -> ", and ties with " + other).orElse("")
                + (versions > 1 ? "; " + versions + " versions of its provider tie and share the calls" : "");
    }

    private String asBackup(RankedProvider provider) {
        return "; it is backup " + (ranking.orElseThrow().backups().indexOf(provider) + 1)
                + selectedTie(provider)
                        .map(other -> ", and ties with " + other + ", so --with-ties would select it")
                        .orElse("");
    }

    private Optional<String> selectedTie(RankedProvider provider) {
        return ranking.orElseThrow().selected().stream()
                .filter(other -> other.rank() == provider.rank() && !other.equals(provider))
                .map(RankedProvider::name)
                .findFirst();
    }
}
