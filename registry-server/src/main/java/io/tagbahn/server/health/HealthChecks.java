// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.limits.FairQueue;
import io.tagbahn.server.protocol.CheckResponse;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.ProbeOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Schedules the health checks of one node and turns probe results into verdicts.
 *
 * <p>An instance that reaches its failure threshold is marked as failing only after another home confirms the failure.
 * If no other home can, this node decides alone: at once if the instance responded, since that proves the network, and
 * otherwise after a full interval of failures, unless so many instances became unreachable at once that the fault may
 * be local ({@link MassFailureGuard}). Recovery needs no confirmation. A failing verdict is also cleared if this node
 * is not allowed to probe the instance, because no other node would clear it.
 *
 * <p>The verdict's reason follows the probes, also while the instance stays in service.
 *
 * <p>Instances that are not known to respond quickly get at most half of the concurrent probes, so that unresponsive
 * instances cannot starve the others. At the limits, namespaces get equal shares of the slots and of the probes.
 */
public final class HealthChecks {

    /** Maximum deviation from the interval, as a fraction. Spreads out the probes of many instances. */
    private static final double JITTER = 0.05;

    /** A probe that takes at least this long is slow, regardless of its result. */
    private static final Duration SLOW = Duration.ofSeconds(1);

    /** The interval of the first probes of a hidden instance, so that it is listed soon after it is ready. */
    private static final Duration STARTING = Duration.ofSeconds(1);

    private static final String OVER_LIMIT = HealthVerdict.notChecked("the node has reached health.instances");

    private final HealthLimits limits;
    private final RandomGenerator random;
    private final Map<CheckKey, CheckState> all = new LinkedHashMap<>();
    private final PriorityQueue<ScheduledProbe> schedule =
            new PriorityQueue<>(Comparator.comparingLong(ScheduledProbe::atNanos));
    private final Set<Long> inFlight = new HashSet<>();
    private final Set<Long> slowInFlight = new HashSet<>();
    /** Due probes, at most one per instance. */
    private final FairQueue<ScheduledProbe> due = new FairQueue<>();
    /** Due probes of slow instances that wait for their half of the concurrent probes. */
    private final FairQueue<ScheduledProbe> slowDue = new FairQueue<>();

    private final Map<Namespace, MassFailureGuard> guards = new HashMap<>();
    private long sequence;
    private double budget;
    private long budgetNanos;
    private int unchecked;

    private long passed;
    private long failed;
    private long unknown;
    private long confirmations;
    private long heldByOthers;
    private long heldByGuard;
    private long down;
    private long up;

    /** The scheduled time of an instance's next probe. */
    private record ScheduledProbe(long atNanos, CheckState state, long number) {}

    /** A check to run, with its current verdict. Each probed named check of an instance is a subject of its own. */
    public record Subject(Instance instance, String checkId, HealthVerdict verdict) {

        public Subject(Instance instance, HealthVerdict verdict) {
            this(instance, CheckKey.OWN, verdict);
        }

        CheckKey key() {
            return new CheckKey(instance.id(), checkId);
        }

        Namespace namespace() {
            return StoreKeys.namespace(instance.id());
        }
    }

    public HealthChecks(HealthLimits limits, RandomGenerator random, long nowNanos) {
        this.limits = limits;
        this.random = random;
        this.budget = limits.perSecondMax();
        this.budgetNanos = nowNanos;
    }

    /**
     * Replaces the set of instances that this node checks. If there are too many, those already being checked keep
     * their slots, as far as their namespace's share allows.
     *
     * @return effects that mark the instances without a slot as not checked, at most as many as the in-flight
     *     limit; if there are any, call again for the rest
     */
    public List<HealthEffect> watch(List<Subject> subjects, long nowNanos) {
        List<HealthEffect> effects = new ArrayList<>();
        Set<CheckKey> kept = new HashSet<>();
        Map<Namespace, Integer> slots = slots(subjects);
        unchecked = 0;
        for (Subject subject : subjects) {
            if (subject.instance().check().isEmpty()) {
                throw new IllegalArgumentException(
                        "instance has no health check: " + subject.instance().id());
            }
            if (all.containsKey(subject.key()) && takeSlot(slots, subject)) {
                kept.add(subject.key());
            }
        }
        all.keySet().retainAll(kept);
        for (Subject subject : subjects) {
            Instance instance = subject.instance();
            if (kept.contains(subject.key()) || takeSlot(slots, subject)) {
                CheckState known = all.get(subject.key());
                HealthVerdict verdict = subject.verdict();
                if (known != null
                        && known.instance.isCheckedAs(instance)
                        && known.options.equals(ProbeOptions.of(instance))
                        && !(verdict.awaitsFirstProbe() && verdict.supersedes(known.verdict))) {
                    known.instance = instance;
                    if (verdict.supersedes(known.verdict)) {
                        known.adopt(verdict);
                    }
                } else {
                    CheckState state = new CheckState(instance, subject.checkId(), verdict);
                    all.put(state.key, state);
                    long interval = state.intervalNanos();
                    schedule(
                            state,
                            state.awaitsFirstPass || state.isListedOnTrust()
                                    ? nowNanos
                                    : nowNanos + random.nextLong(interval));
                }
            } else {
                unchecked++;
                if (effects.size() < limits.inFlightMax()) {
                    effects.addAll(notChecked(subject, OVER_LIMIT));
                }
            }
        }
        schedule.removeIf(this::isObsolete);
        due.removeIf(this::isObsolete);
        slowDue.removeIf(this::isObsolete);
        guards.keySet().retainAll(slots.keySet());
        guards.values().forEach(guard -> guard.checks().clear());
        all.values().forEach(state -> guard(state).checks().add(state));
        return effects;
    }

    /** Divides the slots by max-min fairness: what a small namespace does not need goes to the larger ones. */
    private Map<Namespace, Integer> slots(List<Subject> subjects) {
        Map<Namespace, Integer> slots = new LinkedHashMap<>();
        subjects.forEach(subject -> slots.merge(subject.namespace(), 1, Integer::sum));
        List<Map.Entry<Namespace, Integer>> smallestFirst = new ArrayList<>(slots.entrySet());
        smallestFirst.sort(Map.Entry.<Namespace, Integer>comparingByValue()
                .thenComparing(each -> each.getKey().name()));
        int slotsLeft = limits.instancesMax();
        int namespacesLeft = slots.size();
        for (Map.Entry<Namespace, Integer> each : smallestFirst) {
            each.setValue(Math.min(each.getValue(), slotsLeft / namespacesLeft--));
            slotsLeft -= each.getValue();
        }
        return slots;
    }

    private static boolean takeSlot(Map<Namespace, Integer> slots, Subject subject) {
        return slots.merge(subject.namespace(), -1, Integer::sum) >= 0;
    }

    private MassFailureGuard guard(CheckState state) {
        return guards.computeIfAbsent(state.namespace, first -> new MassFailureGuard());
    }

    private boolean isObsolete(ScheduledProbe turn) {
        return all.get(turn.state().key) != turn.state();
    }

    private void schedule(CheckState state, long atNanos) {
        state.turn = ++sequence;
        schedule.add(new ScheduledProbe(atNanos, state, state.turn));
    }

    /** Starts the probes that are due, within the rate and concurrency limits. */
    public List<HealthEffect> tick(long nowNanos) {
        double more = (nowNanos - budgetNanos) * 1e-9 * limits.perSecondMax();
        budget = Math.min(limits.perSecondMax(), budget + more);
        budgetNanos = nowNanos;
        List<HealthEffect> effects = new ArrayList<>();
        while (!schedule.isEmpty() && schedule.element().atNanos() - nowNanos <= 0) {
            ScheduledProbe next = schedule.remove();
            due.add(next.state().namespace, next);
        }
        while (budget >= 1 && inFlight.size() < limits.inFlightMax()) {
            if (!slowDue.isEmpty() && slowInFlight.size() < Math.max(1, limits.inFlightMax() / 2)) {
                begin(slowDue.remove(), nowNanos, effects);
            } else if (due.isEmpty()) {
                break;
            } else {
                ScheduledProbe next = due.remove();
                if (next.state().slow && next.state().probing == 0) {
                    slowDue.add(next.state().namespace, next);
                } else {
                    begin(next, nowNanos, effects);
                }
            }
        }
        return effects;
    }

    private void begin(ScheduledProbe turn, long nowNanos, List<HealthEffect> effects) {
        CheckState state = turn.state();
        if (state.probing != 0) {
            // Let the running probe finish: its timeout may exceed the interval and must count.
            state.overdue = true;
            return;
        }
        boolean isStarting = state.awaitsFirstPass && state.isOwn() && state.failedInRow < HealthCheck.TIMES_MAX;
        long interval = isStarting ? Math.min(state.intervalNanos(), STARTING.toNanos()) : state.intervalNanos();
        long jittered = (long) (interval * (1 + JITTER * (2 * random.nextDouble() - 1)));
        // Do not catch up after a delayed probe.
        schedule(state, Math.max(turn.atNanos() + jittered, nowNanos + interval / 2));
        state.probing = ++sequence;
        state.begunNanos = nowNanos;
        inFlight.add(state.probing);
        if (state.slow) {
            slowInFlight.add(state.probing);
        }
        budget--;
        effects.add(new HealthEffect.Probe(state.instance, state.key.checkId(), state.probing));
    }

    /** Handles the result of a probe. */
    public List<HealthEffect> onProbeResult(HealthEffect.Probe probe, ProbeResult result, long nowNanos) {
        inFlight.remove(probe.number());
        slowInFlight.remove(probe.number());
        CheckState state = all.get(probe.key());
        if (state == null || state.probing != probe.number()) {
            return List.of();
        }
        state.probing = 0;
        state.slow = nowNanos - state.begunNanos >= SLOW.toNanos();
        if (state.overdue) {
            state.overdue = false;
            schedule(state, nowNanos);
        }
        return switch (result.kind()) {
            case PASSED -> onPassed(state, result, nowNanos);
            case FAILED, UNREACHABLE -> onFailed(state, result, nowNanos);
            case UNKNOWN, NOT_ALLOWED -> onSkipped(state, result);
        };
    }

    private List<HealthEffect> onPassed(CheckState state, ProbeResult result, long nowNanos) {
        passed++;
        state.reachedAt(nowNanos);
        guard(state).responded(nowNanos);
        state.passed();
        if (!state.isFailing()) {
            boolean recovers = !NamedProbes.isWarning(state.verdict.reason())
                    || state.passedInRow >= state.check().up();
            return recovers ? explained(subject(state), result.reason()) : List.of();
        }
        return state.awaitsFirstPass || state.passedInRow >= state.check().up()
                ? List.of(new HealthEffect.Declare(state.instance, state.key.checkId(), false, result.reason()))
                : List.of();
    }

    private List<HealthEffect> onFailed(CheckState state, ProbeResult result, long nowNanos) {
        failed++;
        state.failed(result.reason(), nowNanos);
        if (result.kind() == ProbeResult.Kind.FAILED) {
            state.reachedAt(nowNanos);
            guard(state).responded(nowNanos);
        } else {
            state.reached = false;
        }
        String reason = warns(state, nowNanos) ? NamedProbes.warning(result.reason()) : result.reason();
        if (state.awaitsFirstPass && state.isOwn()) {
            reason = HealthVerdict.notPassed(reason);
        }
        List<HealthEffect> effects = new ArrayList<>(explained(subject(state), reason));
        effects.addAll(requestConfirmation(state, nowNanos));
        return effects;
    }

    /** A warning is not confirmed by other homes, so a node whose own network may be at fault raises none. */
    private boolean warns(CheckState state, long nowNanos) {
        if (state.isFailing() || state.options.warnAfter() == 0) {
            return false;
        }
        return NamedProbes.isWarning(state.verdict.reason())
                || (state.failedInRow >= state.options.warnAfter()
                        && (state.reached || !guard(state).isMassFailure(nowNanos)));
    }

    private List<HealthEffect> onSkipped(CheckState state, ProbeResult result) {
        unknown++;
        String reason = HealthVerdict.notChecked(result.reason());
        if (result.kind() == ProbeResult.Kind.NOT_ALLOWED) {
            state.passed();
            return notChecked(subject(state), reason);
        }
        // A single skipped probe is not worth a write, least of all on an overloaded node.
        state.skippedInRow = Math.min(state.skippedInRow + 1, HealthCheck.TIMES_MAX);
        boolean keepsFailure = state.isFailing() && !state.verdict.awaitsFirstProbe();
        return keepsFailure || state.skippedInRow < state.check().down()
                ? List.of()
                : explained(subject(state), reason);
    }

    /** Leaves an instance to its heartbeats, unless it asked to be hidden until a probe passes. */
    private static List<HealthEffect> notChecked(Subject subject, String reason) {
        return subject.verdict().failing() && !subject.verdict().awaitsFirstProbe()
                ? List.of(new HealthEffect.Declare(subject.instance(), subject.checkId(), false, reason))
                : explained(subject, reason);
    }

    private static List<HealthEffect> explained(Subject subject, String reason) {
        return subject.verdict().reason().equals(reason)
                ? List.of()
                : List.of(new HealthEffect.Explain(subject.instance(), subject.checkId(), subject.verdict(), reason));
    }

    private static Subject subject(CheckState state) {
        return new Subject(state.instance, state.key.checkId(), state.verdict);
    }

    private List<HealthEffect> requestConfirmation(CheckState state, long nowNanos) {
        HealthCheck check = state.check();
        int down = state.isListedOnTrust() ? 1 : check.down();
        if (state.isFailing() || state.failedInRow < down || state.confirming != 0) {
            return List.of();
        }
        confirmations++;
        state.confirming = ++sequence;
        // A firewall can refuse the connections of several nodes, and the guard does not count refusals.
        boolean everyone = state.reached || guard(state).isMassFailure(nowNanos);
        return List.of(new HealthEffect.Confirm(state.instance, state.key.checkId(), state.confirming, everyone));
    }

    /** Handles the probe results of other homes. Homes that did not respond are omitted. */
    public List<HealthEffect> onConfirmation(
            HealthEffect.Confirm request, List<CheckResponse.Outcome> outcomes, long nowNanos) {
        CheckState state = all.get(request.key());
        if (state == null || state.confirming != request.number() || state.isFailing()) {
            return List.of();
        }
        state.confirming = 0;
        if (outcomes.contains(CheckResponse.Outcome.PASSED)) {
            heldByOthers++;
            return List.of();
        }
        if (!state.reached && !outcomes.contains(CheckResponse.Outcome.FAILED)) {
            if (guard(state).protects(state, nowNanos)) {
                heldByGuard++;
                state.heldByGuard = true;
                return List.of();
            }
            if (state.heldByGuard) {
                state.heldByGuard = false;
                return List.of(); // this probe may have started before the network recovered, so the next one decides
            }
            // A mass failure shows within one interval, because every instance has been probed by then.
            if (nowNanos - state.firstFailedNanos < state.intervalNanos()) {
                return List.of();
            }
        }
        return List.of(new HealthEffect.Declare(state.instance, state.key.checkId(), true, state.reason));
    }

    /** Records that a verdict was stored. */
    public void onDeclared(HealthEffect.Declare declare, HealthVerdict verdict, long nowNanos) {
        if (declare.failing()) {
            down++;
        } else {
            up++;
        }
        CheckState state = all.get(declare.key());
        if (state != null && state.instance.isCheckedAs(declare.instance())) {
            state.adopt(verdict);
            if (verdict.failing()) {
                state.declaredAt(nowNanos);
            }
        }
    }

    /** Records that the reason of a verdict was stored. */
    public void onExplained(HealthEffect.Explain explain, HealthVerdict verdict) {
        CheckState state = all.get(explain.key());
        if (state != null && state.verdict.equals(explain.verdict())) {
            state.adopt(verdict);
        }
    }

    public HealthStats stats() {
        int failing = (int) all.values().stream().filter(CheckState::isFailing).count();
        return new HealthStats(
                all.size(),
                failing,
                unchecked,
                passed,
                failed,
                unknown,
                confirmations,
                heldByOthers,
                heldByGuard,
                down,
                up);
    }
}
