// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.store.InstanceView;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Filters and sorts instances according to query parameters.
 *
 * @param metadata entries that an instance must all have
 * @param near sorts instances by distance from this locality
 */
record InstanceFilter(
        Optional<String> zone,
        Optional<String> region,
        Optional<String> node,
        Optional<InstanceStatus> status,
        Map<String, String> metadata,
        Optional<Locality> near) {

    private static final String METADATA = "metadata.";

    /** The query parameters of a filter. */
    static final Set<String> PARAMETERS = Set.of("zone", "region", "node", "status", METADATA + "*", "near");

    /** Returns the filter's parameters plus the given ones. */
    static Set<String> and(String... more) {
        Set<String> all = new TreeSet<>(PARAMETERS);
        all.addAll(List.of(more));
        return all;
    }

    private static final InstanceFilter NONE = new InstanceFilter(
            Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Map.of(), Optional.empty());

    static InstanceFilter of(HttpCall call) {
        if (call.request().parameters().isEmpty()) {
            return NONE;
        }
        Map<String, String> metadata = new LinkedHashMap<>();
        for (String name : call.request().parameters().keySet()) {
            if (name.startsWith(METADATA)) {
                metadata.put(name.substring(METADATA.length()), call.required(name));
            }
        }
        return new InstanceFilter(
                call.nonEmpty("zone"),
                call.nonEmpty("region"),
                call.nonEmpty("node"),
                call.nonEmpty("status").map(text -> status("status", text)),
                metadata,
                call.near());
    }

    /** Parses a status in any letter case, with hyphens or underscores. */
    static InstanceStatus status(String field, String text) {
        try {
            return InstanceStatus.valueOf(text.toUpperCase(Locale.ROOT).replace('-', '_'));
        } catch (IllegalArgumentException e) {
            throw new InvalidArgument(field, "must be one of up, draining, out-of-service, got '" + text + "'");
        }
    }

    InstanceStatus statusOrUp() {
        return status.orElse(InstanceStatus.UP);
    }

    boolean accepts(Instance instance) {
        return accepts(instance, instance.status());
    }

    /** @param effectiveStatus the effective status, which may differ from the instance's own */
    boolean accepts(Instance instance, InstanceStatus effectiveStatus) {
        Locality at = instance.locality();
        return (zone.isEmpty() || zone.equals(at.zone()))
                && (region.isEmpty() || region.equals(at.region()))
                && (node.isEmpty() || node.equals(at.node()))
                && (status.isEmpty() || status.get() == effectiveStatus)
                && metadata.entrySet().stream()
                        .allMatch(wanted ->
                                wanted.getValue().equals(instance.metadata().get(wanted.getKey())));
    }

    List<InstanceView> of(List<InstanceView> peers) {
        return equals(NONE)
                ? peers
                : ordered(
                        peers.stream().filter(peer -> accepts(peer.instance())).toList(), InstanceView::instance);
    }

    /** Sorts nearest first if a locality was given; otherwise keeps the order. */
    <T> List<T> ordered(List<T> all, Function<T, Instance> instance) {
        return near.map(place -> all.stream()
                        .sorted(Comparator.comparingInt(
                                each -> place.distanceTo(instance.apply(each).locality())))
                        .toList())
                .orElse(all);
    }
}
