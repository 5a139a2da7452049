// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.CheckResponse;
import io.tagbahn.server.protocol.HealthVerdict;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The checks of the instances that one node is to check: when each comes, and what is made of what is found.
 *
 * <p>An instance that has failed often enough in a row doesn't count as failing before another home has found the same.
 * Where no other can say, this node's own word is enough after a whole interval of failures, unless so many have begun
 * to fail at once that the fault may be its own ({@link MassFailureGuard}); in such a wave all other homes are asked. An
 * instance that works again needs nobody's word, nor does one that this node may not check: nobody else would end its
 * failure.
 *
 * <p>Instances that aren't known to answer soon get half of the checks under way at most, so that those that never
 * answer can't keep the others from being checked.
 */
public final class HealthChecks {

    /** A check comes up to this part of its interval earlier or later, so that those of many instances spread. */
    private static final double JITTER = 0.05;

    /** A check that takes so long is slow, whatever it finds. */
    private static final Duration SLOW = Duration.ofSeconds(1);

    private final HealthLimits terms;
    private final RandomGenerator random;
    private final Map<InstanceId, CheckState> all = new LinkedHashMap<>();
    private final PriorityQueue<Turn> schedule = new PriorityQueue<>(Comparator.comparingLong(Turn::atNanos));
    private final Set<Long> inFlight = new HashSet<>();
    private final Set<Long> slowInFlight = new HashSet<>();
    /** Turns of slow instances that have come; one of each at most. */
    private final Queue<Turn> slowDue = new ArrayDeque<>();

    private final MassFailureGuard guard = new MassFailureGuard();
    private long numbers;
    private double budget;
    private long budgetNanos;
    private int left;

    private long passed;
    private long failed;
    private long unknown;
    private long asked;
    private long heldByOthers;
    private long heldByWave;
    private long down;
    private long up;

    /** When an instance is to be checked next. */
    private record Turn(long atNanos, CheckState watched, long number) {}

    /** An instance that this node is to check, and what is known of it. */
    public record Subject(Instance instance, HealthVerdict verdict) {}

    public HealthChecks(HealthLimits terms, RandomGenerator random, long nowNanos) {
        this.terms = terms;
        this.random = random;
        this.budget = terms.perSecondMax();
        this.budgetNanos = nowNanos;
    }

    /**
     * Says which instances this node is to check from now on; all of them. Where they are too many, those that it checks
     * keep their places.
     *
     * @return the ends of failures of those that find no place, no more than checks may be under way; where there are
     *     any, it is to be called again for the rest
     */
    public List<HealthEffect> watch(List<Subject> subjects, long nowNanos) {
        List<HealthEffect> effects = new ArrayList<>();
        Set<InstanceId> kept = new HashSet<>();
        left = 0;
        for (Subject subject : subjects) {
            if (subject.instance().check().isEmpty()) {
                throw new IllegalArgumentException(
                        "no check of " + subject.instance().id());
            }
            if (all.containsKey(subject.instance().id())) {
                kept.add(subject.instance().id());
            }
        }
        all.keySet().retainAll(kept);
        for (Subject subject : subjects) {
            Instance instance = subject.instance();
            if (kept.contains(instance.id()) || all.size() < terms.instancesMax()) {
                CheckState known = all.get(instance.id());
                if (known != null && known.instance.isCheckedAs(instance)) {
                    known.instance = instance;
                    if (subject.verdict().standsOver(known.verdict)) {
                        known.adopt(subject.verdict());
                    }
                } else {
                    CheckState watched = new CheckState(instance, subject.verdict());
                    all.put(instance.id(), watched);
                    long interval = watched.check().interval().toNanos();
                    schedule(watched, nowNanos + random.nextLong(interval));
                }
            } else {
                left++;
                if (subject.verdict().failing() && effects.size() < terms.inFlightMax()) {
                    effects.add(new HealthEffect.Declare(instance, false, ""));
                }
            }
        }
        schedule.removeIf(this::isOver);
        slowDue.removeIf(this::isOver);
        return effects;
    }

    private boolean isOver(Turn turn) {
        return all.get(turn.watched().instance.id()) != turn.watched();
    }

    private void schedule(CheckState watched, long atNanos) {
        watched.turn = ++numbers;
        schedule.add(new Turn(atNanos, watched, watched.turn));
    }

    /** Begins the checks that are due, as many as may be. */
    public List<HealthEffect> tick(long nowNanos) {
        double more = (nowNanos - budgetNanos) * 1e-9 * terms.perSecondMax();
        budget = Math.min(terms.perSecondMax(), budget + more);
        budgetNanos = nowNanos;
        List<HealthEffect> effects = new ArrayList<>();
        while (budget >= 1 && inFlight.size() < terms.inFlightMax()) {
            Turn next = schedule.peek();
            if (!slowDue.isEmpty() && slowInFlight.size() < Math.max(1, terms.inFlightMax() / 2)) {
                begin(slowDue.remove(), nowNanos, effects);
            } else if (next == null || next.atNanos() - nowNanos > 0) {
                break;
            } else if (next.watched().slow && next.watched().probing == 0) {
                slowDue.add(schedule.remove());
            } else {
                begin(schedule.remove(), nowNanos, effects);
            }
        }
        return effects;
    }

    private void begin(Turn turn, long nowNanos, List<HealthEffect> effects) {
        CheckState watched = turn.watched();
        if (watched.probing != 0) {
            watched.overdue = true; // a time-out may be as long as the interval, and has to count
            return;
        }
        long interval = watched.check().interval().toNanos();
        long jittered = (long) (interval * (1 + JITTER * (2 * random.nextDouble() - 1)));
        // One that waited for others is not made up for.
        schedule(watched, Math.max(turn.atNanos() + jittered, nowNanos + interval / 2));
        watched.probing = ++numbers;
        watched.begunNanos = nowNanos;
        inFlight.add(watched.probing);
        if (watched.slow) {
            slowInFlight.add(watched.probing);
        }
        budget--;
        effects.add(new HealthEffect.Probe(watched.instance, watched.probing));
    }

    /** Takes in what a check has found. */
    public List<HealthEffect> found(HealthEffect.Probe probe, ProbeResult finding, long nowNanos) {
        inFlight.remove(probe.number());
        slowInFlight.remove(probe.number());
        CheckState watched = all.get(probe.instance().id());
        if (watched == null || watched.probing != probe.number()) {
            return List.of();
        }
        watched.probing = 0;
        watched.slow = nowNanos - watched.begunNanos >= SLOW.toNanos();
        if (watched.overdue) {
            watched.overdue = false;
            schedule(watched, nowNanos);
        }
        return switch (finding.outcome()) {
            case UNKNOWN -> {
                unknown++;
                yield finding.barred() ? cleared(watched) : List.of();
            }
            case PASSED -> {
                passed++;
                watched.reachedAt(nowNanos);
                guard.passed(nowNanos);
                yield cleared(watched);
            }
            case FAILED -> {
                failed++;
                watched.failed(finding.reason(), nowNanos);
                yield doubted(watched, nowNanos);
            }
        };
    }

    private static List<HealthEffect> cleared(CheckState watched) {
        watched.passed();
        return watched.isFailing() && watched.passedInRow >= watched.check().up()
                ? List.of(new HealthEffect.Declare(watched.instance, false, ""))
                : List.of();
    }

    private List<HealthEffect> doubted(CheckState watched, long nowNanos) {
        HealthCheck check = watched.check();
        if (watched.isFailing() || watched.failedInRow < check.down() || watched.asking != 0) {
            return List.of();
        }
        asked++;
        watched.asking = ++numbers;
        return List.of(new HealthEffect.Ask(watched.instance, watched.asking, guard.isWave(all.values(), nowNanos)));
    }

    /** Takes in what other homes have found; nothing of those that didn't answer. */
    public List<HealthEffect> confirmed(HealthEffect.Ask ask, List<CheckResponse.Outcome> outcomes, long nowNanos) {
        CheckState watched = all.get(ask.instance().id());
        if (watched == null || watched.asking != ask.number() || watched.isFailing()) {
            return List.of();
        }
        watched.asking = 0;
        if (outcomes.contains(CheckResponse.Outcome.PASSED)) {
            heldByOthers++;
            return List.of();
        }
        if (!outcomes.contains(CheckResponse.Outcome.FAILED)) {
            if (guard.holds(watched, all.values(), nowNanos)) {
                heldByWave++;
                watched.heldByWave = true;
                return List.of();
            }
            if (watched.heldByWave) {
                watched.heldByWave = false;
                return List.of(); // this check may have begun before the network came back: the next one decides
            }
            // A wave shows within an interval: all that this node checks have had their turn by then.
            if (nowNanos - watched.firstFailedNanos < watched.check().interval().toNanos()) {
                return List.of();
            }
        }
        return List.of(new HealthEffect.Declare(watched.instance, true, watched.reason));
    }

    /** Takes in that what was found is kept from now on. */
    public void declared(HealthEffect.Declare declare, HealthVerdict verdict, long nowNanos) {
        if (declare.failing()) {
            down++;
        } else {
            up++;
        }
        CheckState watched = all.get(declare.instance().id());
        if (watched != null && watched.instance.isCheckedAs(declare.instance())) {
            watched.adopt(verdict);
            if (verdict.failing()) {
                watched.declaredAt(nowNanos);
            }
        }
    }

    public HealthStats figures() {
        int failing = (int) all.values().stream().filter(CheckState::isFailing).count();
        return new HealthStats(
                all.size(), failing, left, passed, failed, unknown, asked, heldByOthers, heldByWave, down, up);
    }
}
