// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import io.tagbahn.history.InstanceHistory.Observation;
import io.tagbahn.history.Register.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The states that the recorded writes and faults allow at each time. */
final class Model {

    /** Reads within one such period share a list of the instances that may exist, so that a long run stays cheap. */
    private static final long PERIOD_NANOS = 20_000_000_000L;

    private final List<Interval> partitions;
    /** The partitions and stalls, ordered by their start. */
    private final List<Interval> delays;

    private final Map<String, InstanceHistory> instances = new HashMap<>();
    /** The instances that ever had each entry. */
    private final NavigableMap<String, Set<InstanceHistory>> instancesByEntry = new TreeMap<>();

    private final Register taxonomies = new Register();
    private final Map<Write, Taxonomy> uploads;

    private record Meaning(Query query, String namespace, List<Taxonomy> taxonomies) {}

    private final Map<Meaning, List<Filter>> filters = new HashMap<>();
    private final Map<List<Filter>, List<InstanceHistory>> candidates = new HashMap<>();

    private record Period(List<Filter> filters, Interval time) {}

    private final Map<Period, List<InstanceHistory>> recentCandidates = new HashMap<>();

    /** @param uploads the content of those writes that replace the taxonomy */
    Model(
            List<Write> writes,
            Map<Write, Taxonomy> uploads,
            List<Interval> partitions,
            List<Interval> stalls,
            List<Interval> losses) {
        this.uploads = uploads;
        this.partitions = partitions;
        this.delays = Stream.concat(partitions.stream(), stalls.stream())
                .sorted(Comparator.comparingLong(Interval::startNanos))
                .toList();
        List<Write> accepted =
                writes.stream().filter(write -> !write.isRejected()).toList();
        for (Write write : accepted) {
            Interval effective = effective(write.interval());
            if (uploads.containsKey(write)) {
                taxonomies.add(new Step(write, effective, Interval.NEVER, Interval.NEVER));
            } else if (write.kind != Write.Kind.EMPTY_NAMESPACE) {
                InstanceHistory instance = instance(write.instance);
                instance.add(write, effective, lostNanos(write.interval(), losses));
                write.entries.forEach(entry -> instancesByEntry
                        .computeIfAbsent(entry, key -> new LinkedHashSet<>())
                        .add(instance));
            }
        }
        for (Write write : accepted) {
            if (write.kind == Write.Kind.EMPTY_NAMESPACE) {
                instances.values().stream()
                        .filter(instance -> History.namespaceOf(instance.id).equals(write.instance))
                        .forEach(instance -> instance.add(write, effective(write.interval()), Interval.NEVER));
            }
        }
    }

    /** Extends a write to the end of the partitions and stalls that it overlaps. */
    private Interval effective(Interval call) {
        Interval effective = call;
        for (Interval delay : delays) {
            if (delay.overlaps(effective)) {
                effective = new Interval(call.startNanos(), Math.max(effective.endNanos(), delay.endNanos()));
            }
        }
        return effective;
    }

    /** Returns true if nodes may have missed writes at some time in an interval. */
    boolean isDelayed(Interval interval) {
        return delays.stream().anyMatch(interval::overlaps);
    }

    private static long lostNanos(Interval call, List<Interval> losses) {
        return losses.stream()
                .filter(loss -> !loss.precedes(call))
                .mapToLong(Interval::startNanos)
                .min()
                .orElse(Interval.NEVER);
    }

    /** Returns the time from which heartbeats may have gone to the other side of a partition. */
    private long renewedBeforeNanos(Interval read) {
        Interval since = read;
        long beforeNanos = Interval.NEVER;
        for (int i = partitions.size() - 1; i >= 0; i--) {
            if (partitions.get(i).overlaps(since)) {
                beforeNanos = partitions.get(i).startNanos();
                since = new Interval(Math.min(beforeNanos, since.startNanos()), since.endNanos());
            }
        }
        return beforeNanos;
    }

    /** Returns the taxonomies that a read may see. */
    List<Taxonomy> taxonomies(Interval read) {
        Set<Taxonomy> possible = new LinkedHashSet<>();
        taxonomies.possiblyLast(read).forEach(step -> possible.add(uploads.getOrDefault(step.write(), Taxonomy.EMPTY)));
        if (!taxonomies.isWrittenBefore(read)) {
            possible.add(Taxonomy.EMPTY);
        }
        return List.copyOf(possible);
    }

    /** Returns when the first taxonomy had certainly reached all nodes. */
    long firstTaxonomyNanos() {
        return uploads.keySet().stream()
                .mapToLong(write -> effective(write.interval()).endNanos())
                .min()
                .orElse(Interval.NEVER);
    }

    Observation observation(Result.Kind kind, Interval read, Query query, String namespace, List<Taxonomy> possible) {
        List<Filter> meanings = filters.computeIfAbsent(
                new Meaning(query, namespace, possible),
                key -> possible.stream()
                        .map(taxonomy -> Filter.of(query, namespace, taxonomy))
                        .distinct()
                        .toList());
        return new Observation(kind, read, meanings, renewedBeforeNanos(read));
    }

    /** Returns the instances that ever matched the first term of a query. */
    List<InstanceHistory> candidates(Observation observation) {
        return candidates.computeIfAbsent(observation.filters(), meanings -> {
            Set<InstanceHistory> all = new LinkedHashSet<>();
            meanings.stream()
                    .flatMap(filter -> filter.all().get(0).stream())
                    .sorted()
                    .forEach(entry -> all.addAll(instancesByEntry.getOrDefault(entry, Set.of())));
            return new ArrayList<>(all);
        });
    }

    /** Like {@link #candidates}, without most of those that were deregistered before the read or registered after it. */
    List<InstanceHistory> recentCandidates(Observation observation) {
        Interval read = observation.interval();
        Interval time = new Interval(
                Math.floorDiv(read.startNanos(), PERIOD_NANOS) * PERIOD_NANOS,
                (Math.floorDiv(read.endNanos(), PERIOD_NANOS) + 1) * PERIOD_NANOS);
        return recentCandidates.computeIfAbsent(
                new Period(observation.filters(), time),
                key -> candidates(observation).stream()
                        .filter(instance -> instance.mayExist(time))
                        .toList());
    }

    /** Returns the entries with a prefix that some instance ever had. */
    Set<String> entries(String prefix) {
        return instancesByEntry.subMap(prefix, prefix + Character.MAX_VALUE).keySet();
    }

    InstanceHistory instance(String id) {
        return instances.computeIfAbsent(id, InstanceHistory::new);
    }
}
