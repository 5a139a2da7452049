// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Match;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * The hosts of one query of a copy, by matching tag and best first. A host that has left its last tag stays until its
 * {@linkplain HostRecords record} shows that it has not merely moved to another one. Not thread-safe.
 */
final class ConceptHosts {

    /**
     * How long a departed host stays in the answer if its record cannot be read or its facts keep changing. While the
     * reasoner is behind, the host also stays until {@link #UNDECIDED_RUNS_MAX} runs have ended. It also stays
     * while the catalog cannot be read, because its new facts cannot arrive then.
     */
    private static final Duration UNDECIDED_MAX = Duration.ofSeconds(5);

    /**
     * The number of reasoner runs that a departed host waits for. One run may have begun before the host's facts
     * arrived, the next one may have only a part of its description, and the third reads all of it.
     */
    private static final int UNDECIDED_RUNS_MAX = 3;

    /** @param runs the number of reasoner runs that had ended when the host left */
    private record Departure(Match match, Instance instance, long sinceNanos, long runs) {}

    private final LongSupplier nanos;
    private final ReasonerRuns runs;
    private final CatalogMirror catalog;
    private final NavigableMap<Match, SemanticMatch> byMatch = new TreeMap<>(Match.BEST_FIRST);
    private final Map<InstanceId, Integer> tagCounts = new HashMap<>();

    /** Oldest first. */
    private final Map<InstanceId, Departure> departures = new LinkedHashMap<>();

    ConceptHosts(LongSupplier nanos, ReasonerRuns runs, CatalogMirror catalog) {
        this.nanos = nanos;
        this.runs = runs;
        this.catalog = catalog;
    }

    /** Replaces the hosts of a tag. */
    void put(Match match, List<Instance> instances) {
        SemanticMatch before = instances.isEmpty() ? byMatch.remove(match) : byMatch.put(match, join(match, instances));
        for (Instance instance : instances) {
            tagCounts.merge(instance.id(), 1, Integer::sum);
            departures.remove(instance.id());
        }
        for (Instance instance : before == null ? List.<Instance>of() : before.instances()) {
            if (tagCounts.computeIfPresent(instance.id(), (id, count) -> count == 1 ? null : count - 1) == null) {
                departures.put(instance.id(), new Departure(match, instance, nanos.getAsLong(), runs.ended()));
            }
        }
    }

    private static SemanticMatch join(Match match, List<Instance> instances) {
        return new SemanticMatch(match.tag(), match.degree(), match.distance(), match.explanation(), instances);
    }

    /** Returns the number of tags that have hosts. */
    int tags() {
        return byMatch.size();
    }

    boolean canTakeCalls() {
        return byMatch.values().stream().anyMatch(SemanticAnswers::canTakeCalls);
    }

    boolean hasConfirmedHost() {
        return byMatch.values().stream().anyMatch(SemanticAnswers::isConfirmed);
    }

    boolean isEmpty() {
        return byMatch.isEmpty() && departures.isEmpty();
    }

    /** Returns the hosts whose records are needed. */
    Set<InstanceId> departed() {
        return departures.keySet();
    }

    /** Returns when the earliest of the departed hosts lost its last matching tag. */
    Optional<Long> firstDepartureNanos() {
        return departures.values().stream().findFirst().map(Departure::sinceNanos);
    }

    /**
     * Drops the departed hosts that no longer match, and returns whether there were any.
     *
     * @param askedNanos when the records were requested; later departures wait for the next read
     */
    boolean settle(long askedNanos, Set<InstanceId> matching, Set<InstanceId> undecided) {
        return departures.values().removeIf(departure -> {
            long waitedNanos = askedNanos - departure.sinceNanos();
            boolean mayWait = waitedNanos < UNDECIDED_MAX.toNanos()
                    || catalog.failure().isPresent()
                    || (runs.backlog().isPresent() && runs.ended() - departure.runs() < UNDECIDED_RUNS_MAX);
            InstanceId id = departure.instance().id();
            return waitedNanos > 0 && !matching.contains(id) && !(mayWait && undecided.contains(id));
        });
    }

    /** @param current returns the present rank of a tag under which a departed host was found */
    List<SemanticMatch> best(int limit, UnaryOperator<Match> current) {
        if (byMatch.size() >= limit && hasConfirmedHost()) {
            departures.clear(); // a full answer may lack any host
        }
        NavigableMap<Match, SemanticMatch> all = departures.isEmpty() ? byMatch : new TreeMap<>(byMatch);
        Map<Match, List<Instance>> held = new TreeMap<>(Match.BEST_FIRST);
        departures
                .values()
                .forEach(departure -> held.computeIfAbsent(current.apply(departure.match()), first -> new ArrayList<>())
                        .add(departure.instance()));
        held.forEach((match, instances) -> {
            Optional.ofNullable(all.get(match)).ifPresent(present -> instances.addAll(0, present.instances()));
            all.put(match, join(match, instances));
        });
        return SemanticAnswers.limit(all.values(), limit);
    }
}
