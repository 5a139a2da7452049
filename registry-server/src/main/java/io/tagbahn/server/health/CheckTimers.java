// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.CheckResult;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.NamedCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The timers of named checks on one node: TTLs, and the delays after which a critical instance is deregistered.
 *
 * <p>Timers are neither replicated nor stored. A node that takes over an instance starts them afresh, so the loss of a
 * node can delay an expiry and never causes one.
 */
public final class CheckTimers {

    /** Most timers that one tick fires, so that a mass expiry does not flood the other homes. */
    static final int FIRED_PER_TICK_MAX = 250;

    /** How soon a timer fires again if its check has not changed. */
    static final Duration RETRY = Duration.ofSeconds(1);

    /** A longer gap between two ticks means that this node was paused, and may have unread reports. */
    static final Duration PAUSE = Duration.ofSeconds(3);

    /** A new output with the same status is stored at most this often, because outputs may contain timestamps. */
    static final Duration OUTPUT_INTERVAL = Duration.ofMinutes(1);

    private final Map<CheckKey, Report> reports = new HashMap<>();
    private Map<CheckKey, Running> timers = new HashMap<>();
    private long tickedNanos;

    /** A check whose instance this node is responsible for, with its current result. */
    public record Subject(InstanceId instance, NamedCheck check, CheckResult result) {

        public CheckKey key() {
            return new CheckKey(instance, check.id());
        }

        /** Returns true if the timer deregisters the instance, and false if it makes the check critical. */
        public boolean deregisters() {
            return result.status() == CheckStatus.CRITICAL;
        }

        private Optional<Duration> delay() {
            if (deregisters()) {
                // Checks begin critical, so a probe that this node cannot run says nothing about the instance.
                if (check.kind() instanceof NamedCheck.Probed && result.isUnchecked()) {
                    return Optional.empty();
                }
                // If its result was lost, the instance may be healthy and send its next report a whole TTL from now.
                Duration grace = result.since() == 0 && check.kind() instanceof NamedCheck.Ttl reported
                        ? reported.ttl()
                        : Duration.ZERO;
                return check.deregisterAfter().map(grace::plus);
            }
            return check.kind() instanceof NamedCheck.Ttl reported ? Optional.of(reported.ttl()) : Optional.empty();
        }
    }

    private static final class Running {
        private Subject subject;
        private long dueNanos;

        Running(Subject subject, long nowNanos) {
            this.subject = subject;
            restart(nowNanos);
        }

        void restart(long nowNanos) {
            dueNanos = nowNanos + subject.delay().orElseThrow().toNanos();
        }
    }

    /** @param outputDueNanos from when a new output may be stored */
    private record Report(long expiresNanos, long outputDueNanos) {}

    public CheckTimers(long nowNanos) {
        this.tickedNanos = nowNanos;
    }

    /** Replaces the set of checks. A timer keeps running while its check's status and registration stay the same. */
    public void watch(List<Subject> subjects, long nowNanos) {
        Map<CheckKey, Running> next = new HashMap<>();
        for (Subject subject : subjects) {
            if (subject.delay().isPresent()) {
                Running timer = timers.get(subject.key());
                if (timer == null
                        || timer.subject.result().since() != subject.result().since()
                        || timer.subject.deregisters() != subject.deregisters()) {
                    timer = new Running(subject, nowNanos);
                }
                timer.subject = subject;
                next.put(subject.key(), timer);
            }
        }
        // A TTL may be years, so the report of a deregistered instance must not wait for it.
        timers.keySet().stream().filter(key -> !next.containsKey(key)).forEach(reports::remove);
        timers = next;
    }

    /**
     * Records a report of a TTL check. Any home may receive one.
     *
     * @return whether the reported result must be stored
     */
    public boolean report(CheckKey key, Duration ttl, CheckResult stored, CheckResult reported, long nowNanos) {
        Report last = reports.get(key);
        long outputDueNanos = last == null ? nowNanos : last.outputDueNanos();
        boolean sameStatus = stored.status() == reported.status();
        boolean newOutput = sameStatus && !stored.output().equals(reported.output()) && nowNanos - outputDueNanos >= 0;
        reports.put(
                key,
                new Report(
                        nowNanos + ttl.toNanos(), newOutput ? nowNanos + OUTPUT_INTERVAL.toNanos() : outputDueNanos));
        return !sameStatus || newOutput;
    }

    /** Returns true if this node received a report of the check within its TTL. */
    public boolean isReported(CheckKey key, long nowNanos) {
        Report report = reports.get(key);
        return report != null && report.expiresNanos() - nowNanos > 0;
    }

    /** Returns the checks whose timers fire. Call several times a second. */
    public List<Subject> tick(long nowNanos) {
        if (nowNanos - tickedNanos > PAUSE.toNanos()) {
            timers.values().forEach(timer -> timer.restart(nowNanos));
        }
        tickedNanos = nowNanos;
        reports.values().removeIf(report -> report.expiresNanos() - nowNanos <= 0);
        List<Subject> fired = new ArrayList<>();
        timers.forEach((key, timer) -> {
            if (timer.dueNanos - nowNanos <= 0
                    && fired.size() < FIRED_PER_TICK_MAX
                    && (timer.subject.deregisters() || !reports.containsKey(key))) {
                timer.dueNanos = nowNanos + RETRY.toNanos();
                fired.add(timer.subject);
            }
        });
        return fired;
    }
}
