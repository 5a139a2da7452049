// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.cache.MissingHosts;
import io.tagbahn.client.internal.cache.MissingHosts.Finding;
import io.tagbahn.client.internal.inference.mirror.DeployOrder;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Match;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The hosts of one query of a copy, by matching tag and best first. A host that has left its last tag stays until its
 * record shows that it has not merely moved to another one. Not thread-safe.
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
    private record Absence(Match match, Instance instance, long sinceNanos, long runs) {}

    /** The most departed hosts that are remembered, which is as many as a caller can call again. */
    private static final int FORMER_MAX = 1_000;

    private final NamespaceTags tags;
    private final DeployOrder order;
    private final NavigableMap<Match, SemanticMatch> byMatch = new TreeMap<>(Match.BEST_FIRST);
    private final Map<InstanceId, Integer> tagCounts = new HashMap<>();

    /** Oldest first. */
    private final Map<InstanceId, Absence> absences = new LinkedHashMap<>();

    /** Those of the absences whose hosts the registry no longer offers. */
    private final Map<Absence, DeployOrder.Departure> departures = new HashMap<>();

    /** The tag of each host that has left, oldest first. Callers may retain one that has only vanished. */
    private final Map<InstanceId, String> formerTags = new LinkedHashMap<>();

    /** Those of the former hosts that are known not to match. */
    private final Set<InstanceId> disqualified = new HashSet<>();

    ConceptHosts(NamespaceTags tags, DeployOrder order) {
        this.tags = tags;
        this.order = order;
    }

    /** Replaces the hosts of a tag. */
    void put(Match match, List<Instance> instances) {
        SemanticMatch before = instances.isEmpty() ? byMatch.remove(match) : byMatch.put(match, join(match, instances));
        for (Instance instance : instances) {
            tagCounts.merge(instance.id(), 1, Integer::sum);
            absences.remove(instance.id());
            forget(instance.id());
        }
        for (Instance instance : before == null ? List.<Instance>of() : before.instances()) {
            if (tagCounts.computeIfPresent(instance.id(), (id, count) -> count == 1 ? null : count - 1) == null) {
                absences.put(
                        instance.id(),
                        new Absence(
                                match,
                                instance,
                                tags.client().nanos().getAsLong(),
                                tags.runs().ended()));
                formerTags.put(instance.id(), match.tag());
                if (formerTags.size() > FORMER_MAX) {
                    forget(formerTags.keySet().iterator().next());
                }
            }
        }
    }

    private void forget(InstanceId id) {
        formerTags.remove(id);
        disqualified.remove(id);
    }

    /** Disqualifies the former hosts whose tags have stopped matching. */
    void disqualify(Predicate<String> hasStoppedMatching) {
        Map<String, Boolean> verdicts = new HashMap<>();
        formerTags.forEach((id, tag) -> {
            if (verdicts.computeIfAbsent(tag, hasStoppedMatching::test)) {
                disqualified.add(id);
            }
        });
    }

    /** Returns a live view of the former hosts that must get no call, even if they vanish. */
    Set<InstanceId> disqualified() {
        return disqualified;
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
        return byMatch.isEmpty() && absences.isEmpty();
    }

    /** Returns the hosts whose records are needed. */
    List<Instance> undecided() {
        return absences.values().stream()
                .filter(absence -> !departures.containsKey(absence))
                .map(Absence::instance)
                .toList();
    }

    /** Returns when the earliest of the departed hosts lost its last matching tag. */
    Optional<Long> firstAbsenceNanos() {
        return absences.values().stream().findFirst().map(Absence::sinceNanos);
    }

    /** Notes which hosts have gone, and drops the registered ones that no longer match. Returns whether it did. */
    boolean settle(MissingHosts.Report report, Set<InstanceId> matching) {
        return absences.values().removeIf(absence -> {
            InstanceId id = absence.instance().id();
            Finding finding = report.about(id, absence.sinceNanos());
            if (finding.hasVanished() || finding == Finding.WITHDRAWN) {
                departures.computeIfAbsent(absence, first -> order.add(absence.sinceNanos(), hasReplica(absence)));
            }
            boolean isUndecided = finding != Finding.AVAILABLE
                    || tags.hasUnreadFacts(
                            Objects.requireNonNull(report.records().available().get(id)));
            boolean mayWait = report.askedNanos() - absence.sinceNanos() < UNDECIDED_MAX.toNanos()
                    || tags.entries().failure().isPresent()
                    || (tags.runs().backlog().isPresent() && tags.runs().ended() - absence.runs() < UNDECIDED_RUNS_MAX);
            boolean leaves = !matching.contains(id) && !(mayWait && isUndecided);
            // The last host may have moved to a concept that the copy has yet to fetch, so the query judges it.
            boolean isReplaced = leaves && !isUndecided && canTakeCalls();
            if ((isReplaced || finding == Finding.WITHDRAWN) && formerTags.containsKey(id)) {
                disqualified.add(id);
            }
            return leaves;
        });
    }

    private boolean hasReplica(Absence absence) {
        SemanticMatch rest = byMatch.get(absence.match());
        return rest != null
                && rest.instances().stream().anyMatch(other -> DeployOrder.isReplica(other, absence.instance()));
    }

    /** Drops the hosts that have gone and are no longer held, and returns whether there were any. */
    boolean dropDeparted() {
        List<Absence> over = departures.entrySet().stream()
                .filter(entry -> !entry.getValue().isHeld())
                .map(Map.Entry::getKey)
                .toList();
        for (Absence absence : over) {
            departures.remove(absence);
            absences.remove(absence.instance().id(), absence);
        }
        return !over.isEmpty();
    }

    /** @param current returns the present rank of a tag under which a departed host was found */
    List<SemanticMatch> best(int limit, UnaryOperator<Match> current) {
        if (byMatch.size() >= limit && hasConfirmedHost()) {
            absences.clear(); // a full answer may lack any host
        }
        NavigableMap<Match, SemanticMatch> all = absences.isEmpty() ? byMatch : new TreeMap<>(byMatch);
        Map<Match, List<Instance>> held = new TreeMap<>(Match.BEST_FIRST);
        absences.values()
                .forEach(absence -> held.computeIfAbsent(current.apply(absence.match()), first -> new ArrayList<>())
                        .add(absence.instance()));
        held.forEach((match, instances) -> {
            Optional.ofNullable(all.get(match)).ifPresent(present -> instances.addAll(0, present.instances()));
            all.put(match, join(match, instances));
        });
        return SemanticAnswers.limit(all.values(), limit);
    }
}
