// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Logs the facts that a reasoner could not use, and why its runs are slow. A problem is logged only once while it
 * lasts. Thread-safe.
 */
final class FactWarnings {

    /** Every description is incomplete for a moment while its tags arrive or leave, so a warning waits this long. */
    static final Duration INCOMPLETE_DELAY = Duration.ofSeconds(30);

    private final PollingContext polling;
    private final Consumer<String> log;

    @GuardedBy("this")
    private Set<String> illTyped = Set.of();

    @GuardedBy("this")
    private List<String> diagnostics = List.of();

    /** The messages about incomplete descriptions, and when each appeared. */
    @GuardedBy("this")
    private final Map<String, Long> incompleteSinceNanos = new HashMap<>();

    @GuardedBy("this")
    private boolean hasExplainedDelay;

    FactWarnings(PollingContext polling, Consumer<String> log) {
        this.polling = polling;
        this.log = log;
    }

    synchronized void update(TagReasoner.Conclusions conclusions) {
        List<String> leftOut = conclusions.illTyped();
        if (!illTyped.containsAll(leftOut)) {
            log.accept("the reasoner leaves out tags whose literals are ill-typed, NaN or infinite, " + leftOut.size()
                    + " in all, such as " + leftOut.get(0));
        }
        illTyped = Set.copyOf(leftOut);

        for (String message : conclusions.diagnostics()) {
            if (!diagnostics.contains(message)) {
                log.accept(message);
            }
        }
        diagnostics = conclusions.diagnostics();

        long nowNanos = polling.nanos().getAsLong();
        incompleteSinceNanos.keySet().retainAll(conclusions.incomplete());
        for (String message : conclusions.incomplete()) {
            if (incompleteSinceNanos.putIfAbsent(message, nowNanos) == null) {
                polling.after(INCOMPLETE_DELAY, () -> warnIfStillIncomplete(message, nowNanos));
            }
        }
    }

    private synchronized void warnIfStillIncomplete(String message, long sinceNanos) {
        if (Objects.equals(incompleteSinceNanos.get(message), sinceNanos)) {
            log.accept(message);
        }
    }

    /** Logs once what prevents local reasoning. Called after a run that ended so late that answers were stale. */
    synchronized void fellBehind(Duration delay, String obstacle) {
        if (!hasExplainedDelay) {
            hasExplainedDelay = true;
            log.accept("the reasoner is " + delay.toMillis()
                    + " ms behind, and must read all descriptions when one changes, because " + obstacle
                    + "; see \"Local reasoning\" in docs/reference/rules.md");
        }
    }

    /** Drops the warnings that are waiting. */
    synchronized void close() {
        incompleteSinceNanos.clear();
    }
}
