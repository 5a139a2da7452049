// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.ranking;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.axioms.TagTriples;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.query.ProviderQuery;
import io.tagbahn.semantics.internal.reasoning.ProviderFacts;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.selection.Rejections;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Says in sentences why a query selects some hosts, or does not. Never log them, because they may show bound values.
 *
 * @param matching the hosts that match before any limit
 * @param matched the provider of each host that a selector matches
 * @param ranking present for a selector with a limit
 * @param rejections present for a selector, unless finding them has failed
 * @param rejected the provider of each host among the rejections
 */
public record HostExplanation(
        HostQuery query,
        Set<InstanceId> selected,
        Set<InstanceId> matching,
        Map<InstanceId, RankedProvider> matched,
        Optional<ProviderRanking> ranking,
        Optional<Rejections> rejections,
        Map<InstanceId, RankedProvider> rejected) {

    /**
     * The hosts of one service that are not selected, for the same reason.
     *
     * @param provider absent if it has no name
     * @param reason completes a sentence that starts with the id of a host
     */
    public record Unselected(Optional<String> provider, List<Instance> hosts, Supplier<String> reason) {}

    /** What decides the reason for a host. It sorts those first that have come closest to being selected. */
    private record Standing(int stage, int rank, String provider, String service, String availability) {

        static final Comparator<Standing> ORDER = Comparator.comparingInt(Standing::stage)
                .thenComparingInt(Standing::rank)
                .thenComparing(Standing::provider)
                .thenComparing(Standing::service)
                .thenComparing(Standing::availability);
    }

    /** Groups the hosts that are not selected, starting with those that have come closest. */
    public List<Unselected> unselected(List<SnapshotUpdater.Host> hosts) {
        Map<Standing, List<Instance>> groups = new TreeMap<>(Standing.ORDER);
        for (SnapshotUpdater.Host host : hosts) {
            if (!selected.contains(host.instance().id())) {
                groups.computeIfAbsent(standingOf(host), _ -> new ArrayList<>()).add(host.instance());
            }
        }
        return groups.entrySet().stream()
                .map(group -> new Unselected(
                        Optional.of(group.getKey().provider()).filter(name -> !name.isEmpty()),
                        group.getValue(),
                        () -> verdict(group.getValue().getFirst())))
                .toList();
    }

    private Standing standingOf(SnapshotUpdater.Host host) {
        Instance instance = host.instance();
        String service = instance.serviceName().value();
        String availability = instance.canTakeCalls() ? "" : whyNoCalls(instance);
        RankedProvider found = matched.getOrDefault(instance.id(), rejected.get(instance.id()));
        Optional<String> provider = Optional.ofNullable(found)
                .map(RankedProvider::name)
                .or(() -> host.tags().stream()
                        .flatMap(tag -> OwnedIri.subjectOf(tag).stream())
                        .map(OwnedIri::originalProvider)
                        .findFirst());
        int stage = matched.containsKey(instance.id()) ? 0 : found != null ? 1 : provider.isPresent() ? 2 : 3;
        return new Standing(
                stage,
                found == null ? 0 : found.rank(),
                provider.filter(name -> !OwnedIri.isUnnamed(name)).orElse(""),
                service,
                availability);
    }

    private static String whyNoCalls(Instance host) {
        return host.status() == InstanceStatus.UP ? "its weight is 0" : "its status is " + host.status();
    }

    /**
     * Returns a sentence about each host. The facts follow once for all hosts that have the same tags.
     *
     * @param queried the predicates that the graph has
     */
    public List<String> lines(
            Map<Instance, List<Tag>> hosts, TermClosure closure, Optional<FactGraph> graph, PredicateSet queried) {
        List<String> lines = new ArrayList<>();
        rejections.flatMap(Rejections::sentence).ifPresent(lines::add);
        hosts.entrySet().stream()
                .sorted(Comparator.comparing(host -> host.getKey().id()))
                .collect(Collectors.groupingBy(
                        host -> Set.copyOf(host.getValue()), LinkedHashMap::new, Collectors.toList()))
                .forEach((_, replicas) -> {
                    replicas.forEach(host -> lines.add(host.getKey().id() + " " + verdict(host.getKey())));
                    Map.Entry<Instance, List<Tag>> first = replicas.getFirst();
                    ProviderFacts.of(first.getKey().serviceName(), first.getValue(), closure, graph, queried)
                            .forEach(fact -> lines.add("  " + fact));
                });
        return lines;
    }

    private String verdict(Instance host) {
        if (selected.contains(host.id())) {
            return "is selected"
                    + providerOf(host, ProviderRanking::selected)
                            .map(this::tiesOf)
                            .orElse("");
        } else if (!host.canTakeCalls()) {
            return "is not selected, and cannot take calls: " + whyNoCalls(host);
        } else if (matching.contains(host.id())) {
            return "matches"
                    + Optional.ofNullable(matched.get(host.id()))
                            .map(this::rankAndRow)
                            .orElse("")
                    + ", but other providers fill the limit"
                    + providerOf(host, ProviderRanking::backups)
                            .map(this::asBackup)
                            .orElse("");
        }
        RankedProvider provider = rejected.get(host.id());
        return rejections
                .map(all -> provider == null ? all.ofOthers() : all.reasons().get(provider.rank()))
                .map(reason -> "fails " + reason.condition() + withValues(reason.values()))
                .orElse("does not match");
    }

    private String rankAndRow(RankedProvider provider) {
        ProviderQuery compiled = ((SparqlSelector) query).query();
        Map<String, List<String>> row = new LinkedHashMap<>();
        provider.offers()
                .getFirst()
                .row()
                .get()
                .forEach(
                        (variable, term) -> row.put("?" + variable, List.of(compiled.format(TagTriples.nodeOf(term)))));
        row.remove("?provider");
        return " at rank " + (provider.rank() + 1) + withValues(row);
    }

    private static String withValues(Map<String, List<String>> values) {
        return values.isEmpty()
                ? ""
                : values.entrySet().stream()
                        .map(each -> each.getKey() + " = " + String.join(", ", each.getValue()))
                        .collect(Collectors.joining(" and ", " with ", ""));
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
