// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.Availability;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.description.PrefixedNames;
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
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Explains one selection. That runs the query again for each of its conditions, so it blocks. */
final class SelectionReasons {

    /** The work for a reason that nobody has asked for. It is enough for about a thousand providers. */
    private static final long UNASKED_STEPS_MAX = 50_000;

    private final List<Found> searched;
    private final Found best;
    private final Budget budget;
    private final Map<Namespace, Rejections> known = new HashMap<>();

    /** @param best the namespace whose providers are selected */
    SelectionReasons(List<Found> searched, Found best, Budget budget) {
        this.searched = searched;
        this.best = best;
        this.budget = budget;
    }

    /**
     * Names the condition that removes the last providers in each namespace, if none is selected. Call it last, because
     * it has little time unless another method has done the work.
     */
    List<String> ofEmptyAnswer() {
        if (best.availability().isBetterThan(Availability.NO_CALLS)) {
            return List.of();
        }
        List<String> reasons = new ArrayList<>();
        for (Found found : searched) {
            String place = searched.size() > 1 ? "in the namespace " + found.namespace() + ", " : "";
            if (found.providers().iris().isEmpty()) {
                lastCondition(found).ifPresent(reason -> reasons.add(place + reason));
            } else if (!found.ranking().examined().isEmpty()) {
                reasons.add(place + "providers match, but none of their instances can take calls");
            }
        }
        return List.copyOf(reasons);
    }

    private Optional<String> lastCondition(Found found) {
        try {
            return rejections(found, budget.part(UNASKED_STEPS_MAX)).sentence();
        } catch (InvalidArgument _) {
            return Optional.of("no provider matches; set the field why to find out which condition removes them");
        }
    }

    private Rejections rejections(Found found, Budget within) {
        return known.computeIfAbsent(
                found.namespace(),
                _ -> Selection.explain(found.state().hosts(), found.ranking().selector(), within));
    }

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
        Map<String, String> prefixes = new TreeMap<>(best.ranking().selector().prefixes());
        prefixes.putAll(PrefixedNames.WELL_KNOWN);
        return lines.stream()
                .map(line -> PrefixedNames.abbreviate(line, prefixes))
                .toList();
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
        Rejections rejections = rejections(found, budget);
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
