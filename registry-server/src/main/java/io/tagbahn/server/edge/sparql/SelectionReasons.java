// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.ranking.HostExplanation;
import io.tagbahn.semantics.internal.ranking.HostJoin;
import io.tagbahn.semantics.internal.ranking.HostSnapshot;
import io.tagbahn.semantics.internal.ranking.ProviderRanking;
import io.tagbahn.semantics.internal.ranking.RankedProvider;
import io.tagbahn.semantics.internal.ranking.Selection;
import io.tagbahn.semantics.internal.ranking.SnapshotUpdater;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.selection.Rejections;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.server.service.lookup.SelectionService.Unselected;
import io.tagbahn.server.service.lookup.SelectionService.UnselectedList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Explains a selection. Each method runs the query's conditions again, so it blocks.
 *
 * @param best the namespace whose providers are selected
 */
record SelectionReasons(List<Found> searched, Found best, Budget budget) {

    /** Returns sentences about each instance of a service. */
    List<String> ofService(String service) {
        List<String> lines = new ArrayList<>();
        for (Found found : searched) {
            Map<Instance, List<Tag>> tagsByHost = new HashMap<>();
            hostsOf(found).stream()
                    .filter(host -> host.instance().serviceName().value().equals(service))
                    .forEach(host -> tagsByHost.put(
                            host.instance(),
                            host.tags().stream().map(Tag::parse).toList()));
            if (searched.size() > 1) {
                lines.add("in the namespace " + found.namespace() + ":");
            }
            if (tagsByHost.isEmpty()) {
                lines.add("no instance of " + service + " is registered");
            }
            HostSnapshot hosts = found.state().hosts();
            lines.addAll(explain(found)
                    .lines(tagsByHost, hosts.tags().index().closure(), Optional.of(hosts.graph()), PredicateSet.ALL));
        }
        return lines;
    }

    UnselectedList ofUnselected() {
        List<List<HostExplanation.Unselected>> byNamespace = searched.stream()
                .map(found -> explain(found).unselected(hostsOf(found)))
                .toList();
        // One namespace must not crowd out the others.
        List<Unselected> first = byNamespace.stream()
                .flatMap(all -> all.stream().limit(UnselectedList.ENTRIES_MAX / searched.size()))
                .map(each -> new Unselected(
                        each.provider(),
                        each.reason().get(),
                        each.hosts().stream().limit(Unselected.INSTANCES_MAX).toList(),
                        each.hosts().size()))
                .toList();
        return new UnselectedList(
                first, byNamespace.stream().mapToInt(List::size).sum());
    }

    private static List<SnapshotUpdater.Host> hostsOf(Found found) {
        return found.snapshot().tables().hosts(found.namespace());
    }

    private HostExplanation explain(Found found) {
        Set<InstanceId> selected = found.ranking().selected().stream()
                .filter(_ -> found.namespace().equals(best.namespace()))
                .flatMap(provider -> provider.hosts().stream())
                .filter(Instance::canTakeCalls)
                .map(Instance::id)
                .collect(Collectors.toSet());
        HostSnapshot hosts = found.state().hosts();
        SparqlSelector selector = found.ranking().selector();
        Rejections rejections = Selection.explain(hosts, selector, budget);
        Map<InstanceId, RankedProvider> matched =
                new HostJoin(selector, found.providers(), hosts.tags(), hosts).byHost();
        return new HostExplanation(
                selector,
                selected,
                matched.keySet(),
                matched,
                Optional.of(found.ranking()).filter(_ -> ProviderRanking.hasLimit(selector)),
                Optional.of(rejections),
                new HostJoin(selector, rejections.providers(), hosts.tags(), hosts).byHost());
    }
}
