// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs changes of the providers that the selectors of one copy choose. It logs no values, because they may come from
 * end users. Thread-safe.
 */
final class SelectionLog {

    private static final Logger log = LoggerFactory.getLogger(SelectionLog.class);
    private static final Duration WINDOW = Duration.ofMinutes(1);
    private static final int LINES_PER_WINDOW_MAX = 20;
    private static final int NAMED_MAX = 10;
    private static final int RECENT_VALUES = 200;

    private final LongSupplier nanos;

    /** For the hash of each recent selection, the number of the last value that had it. */
    private final Map<Integer, Long> recent = new HashMap<>();

    private long values;

    private long windowStartNanos;
    private int lines;
    private int omitted;

    SelectionLog(LongSupplier nanos) {
        this.nanos = nanos;
        this.windowStartNanos = nanos.getAsLong();
    }

    /**
     * Logs a selection that differs from the last one of its values. That of new values is logged unless one of the
     * recent values had it too.
     */
    synchronized void selected(SparqlSelector selector, @Nullable List<String> before, List<String> providers) {
        if (before != null) {
            if (!before.equals(providers)) {
                changed(selector, providers);
            }
            return;
        }
        if (recent.put(Objects.hash(selector.text(), providers), ++values) == null) {
            changed(selector, providers);
        }
        if (values % RECENT_VALUES == 0) {
            recent.values().removeIf(last -> values - last > RECENT_VALUES);
        }
    }

    private void changed(SparqlSelector selector, List<String> providers) {
        if (nanos.getAsLong() - windowStartNanos >= WINDOW.toNanos()) {
            windowStartNanos = nanos.getAsLong();
            lines = 0;
        }
        if (++lines > LINES_PER_WINDOW_MAX) {
            omitted++;
            return;
        }
        log.info(
                "{} selects {}{}{}",
                selector.name(),
                providers.isEmpty()
                        ? "no provider"
                        : String.join(", ", providers.subList(0, Math.min(NAMED_MAX, providers.size()))),
                providers.size() > NAMED_MAX ? " and " + (providers.size() - NAMED_MAX) + " more" : "",
                omitted > 0 ? "; " + omitted + " earlier changes were not logged" : "");
        omitted = 0;
    }
}
