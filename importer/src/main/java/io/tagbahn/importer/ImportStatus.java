// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tagbahn.concurrent.NonBlockingOutput;
import io.tagbahn.concurrent.Progress;
import io.tagbahn.concurrent.Watchdog;
import java.time.Duration;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The health and metrics of an importer. Thread-safe. */
public final class ImportStatus {

    private final PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Progress progress = Progress.ofLoop("import");
    private final LongSupplier nanos;
    private final Duration staleAfter;
    private final Watchdog watchdog;
    private final Counter failures;
    private volatile long currentNanos;
    private volatile boolean copied;
    private volatile int copies;
    private volatile int skipped;

    public ImportStatus(LongSupplier nanos, Duration staleAfter, Watchdog watchdog) {
        this.nanos = nanos;
        this.staleAfter = staleAfter;
        this.watchdog = watchdog;
        this.currentNanos = nanos.getAsLong();
        gauge(
                "age.seconds",
                "Time since the copies were last confirmed, or since the start",
                () -> age().toMillis() / 1000.0);
        gauge(
                "ready",
                "1 if the copies are complete and not stale",
                () -> state().equals("ready") && watchdog.stalledCount() == 0 ? 1 : 0);
        gauge("copies", "Instances that are copied", () -> copies);
        gauge("skipped", "Entries of the source that could not be copied", () -> skipped);
        this.failures = Counter.builder("tagbahn.import.failures")
                .description("Failed attempts to read the source or to write the copies")
                .register(meters);
        Gauge.builder("tagbahn.threads.stalled", watchdog, Watchdog::stalledCount)
                .description(Watchdog.STALLED_HELP)
                .register(meters);
        FunctionCounter.builder("tagbahn.log.lines.dropped", this, _ -> NonBlockingOutput.droppedLines())
                .description(NonBlockingOutput.DROPPED_HELP)
                .register(meters);
        Stream.of(Change.values()).filter(Change::isWrite).forEach(this::writes);
    }

    private void gauge(String name, String description, Supplier<Number> value) {
        Gauge.builder("tagbahn.import." + name, value).description(description).register(meters);
    }

    private Counter writes(Change change) {
        return Counter.builder("tagbahn.import.writes")
                .description("Writes to the registry, by the kind of change")
                .tag("change", change.name().toLowerCase(Locale.ROOT))
                .register(meters);
    }

    /** Notes that the copies matched the source as it was at this time. */
    public void confirmed(long contactNanos, int copyCount, int skippedCount) {
        currentNanos = contactNanos;
        copies = copyCount;
        skipped = skippedCount;
        copied = true;
    }

    /** Returns the progress of the thread that runs the import. Only that thread may advance it. */
    public Progress progress() {
        return progress;
    }

    Watchdog watchdog() {
        return watchdog;
    }

    /** Counts a change. Call it on the thread that runs the import. */
    public void changed(Change change) {
        progress.advance();
        if (change.isWrite()) {
            writes(change).increment();
        }
    }

    /** Counts a failure of the source or of the registry. */
    public void failed() {
        failures.increment();
    }

    private Duration age() {
        return Duration.ofNanos(nanos.getAsLong() - currentNanos);
    }

    /** Returns {@code starting}, {@code ready} or {@code stale}. */
    public String state() {
        return !copied ? "starting" : age().compareTo(staleAfter) > 0 ? "stale" : "ready";
    }

    /** Returns the metrics in Prometheus's text format. */
    public String scrape() {
        return meters.scrape();
    }
}
