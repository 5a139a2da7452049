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
 * Schedules the health checks of one node and turns probe results into verdicts.
 *
 * <p>An instance that reaches its failure threshold is marked as failing only after another home confirms the failure.
 * If no other home can, this node decides alone after a full interval of failures, unless so many instances started
 * failing at once that the fault may be local ({@link MassFailureGuard}). During such a mass failure, all other homes
 * are asked to confirm. Recovery needs no confirmation. A failing verdict is also cleared if this node is not allowed
 * to probe the instance, because no other node would clear it.
 *
 * <p>Instances that are not known to respond quickly get at most half of the concurrent probes, so that unresponsive
 * instances cannot starve the others.
 */
public final class HealthChecks {

    /** Maximum deviation from the interval, as a fraction. Spreads out the probes of many instances. */
    private static final double JITTER = 0.05;

    /** A probe that takes at least this long is slow, regardless of its result. */
    private static final Duration SLOW = Duration.ofSeconds(1);

    private final HealthLimits terms;
    private final RandomGenerator random;
    private final Map<InstanceId, CheckState> all = new LinkedHashMap<>();
    private final PriorityQueue<Turn> schedule = new PriorityQueue<>(Comparator.comparingLong(Turn::atNanos));
    private final Set<Long> inFlight = new HashSet<>();
    private final Set<Long> slowInFlight = new HashSet<>();
    /** Due probes of slow instances, at most one per instance. */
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

    /** The scheduled time of an instance's next probe. */
    private record Turn(long atNanos, CheckState watched, long number) {}

    /** An instance to check, with its current verdict. */
    public record Subject(Instance instance, HealthVerdict verdict) {}

    public HealthChecks(HealthLimits terms, RandomGenerator random, long nowNanos) {
        this.terms = terms;
        this.random = random;
        this.budget = terms.perSecondMax();
        this.budgetNanos = nowNanos;
    }

    /**
     * Replaces the set of instances that this node checks. If there are too many, those already being checked keep
     * their slots.
     *
     * @return effects that clear the failing verdicts of instances without a slot, at most as many as the in-flight
     *     limit; if there are any, call again for the rest
     */
    public List<HealthEffect> watch(List<Subject> subjects, long nowNanos) {
        List<HealthEffect> effects = new ArrayList<>();
        Set<InstanceId> kept = new HashSet<>();
        left = 0;
        for (Subject subject : subjects) {
            if (subject.instance().check().isEmpty()) {
                throw new IllegalArgumentException(
                        "instance has no health check: " + subject.instance().id());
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
                    if (subject.verdict().supersedes(known.verdict)) {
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

    /** Starts the probes that are due, within the rate and concurrency limits. */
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
            watched.overdue = true; // let the running probe finish: its timeout may be as long as the interval and must
            // count
            return;
        }
        long interval = watched.check().interval().toNanos();
        long jittered = (long) (interval * (1 + JITTER * (2 * random.nextDouble() - 1)));
        // Do not catch up after a delayed probe.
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

    /** Handles the result of a probe. */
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

    /** Handles the probe results of other homes. Homes that did not respond are omitted. */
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
                return List.of(); // this probe may have started before the network recovered, so the next one decides
            }
            // A mass failure shows within one interval, because every instance has been probed by then.
            if (nowNanos - watched.firstFailedNanos < watched.check().interval().toNanos()) {
                return List.of();
            }
        }
        return List.of(new HealthEffect.Declare(watched.instance, true, watched.reason));
    }

    /** Records that a verdict was stored. */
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
