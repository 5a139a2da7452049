// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmInfoMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.server.edge.CallMeters;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The series that a node shows. All are there from the start, whatever has happened, so that a rule on one that is still
 * 0 finds it.
 */
public final class Metrics implements AutoCloseable {

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT).throwExceptionOnRegistrationFailure();
    /** Those of the process itself; a tenth of a second goes by until Java tells of itself. */
    private final FutureTask<JvmGcMetrics> ofTheProcess = new FutureTask<>(this::addProcess);

    /** Nobody has to wait for the series of the process but who reads them. */
    public Metrics() {
        Threads.daemon("metrics-process", ofTheProcess).start();
    }

    private JvmGcMetrics addProcess() {
        JvmGcMetrics collections = new JvmGcMetrics();
        new ClassLoaderMetrics().bindTo(registry);
        new JvmInfoMetrics().bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        collections.bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        return collections;
    }

    private JvmGcMetrics process() {
        try {
            return ofTheProcess.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("Java doesn't tell of itself", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        }
    }

    /**
     * Adds something that goes up and down.
     *
     * @param name as Prometheus shows it
     * @param labels names and values, by turns
     */
    public void gauge(String name, String meaning, Supplier<? extends Number> value, String... labels) {
        Gauge.builder(name, value::get).description(meaning).tags(labels).register(registry);
    }

    /**
     * Adds something that goes up only.
     *
     * @param name as Prometheus shows it, without {@code _total}
     * @param labels names and values, by turns
     */
    public void counter(String name, String meaning, LongSupplier value, String... labels) {
        // Counted objects are held weakly there: this one lives as long as it is asked.
        FunctionCounter.builder(name, this, self -> value.getAsLong())
                .description(meaning)
                .tags(labels)
                .register(registry);
    }

    /**
     * Adds a text, as the label of a series that is always 1.
     *
     * @param name as Prometheus shows it, without {@code _info}
     */
    public void info(String name, String meaning, String label, Supplier<String> text) {
        Collector collector = () -> InfoSnapshot.builder()
                .name(name)
                .help(meaning)
                .dataPoint(InfoSnapshot.InfoDataPointSnapshot.builder()
                        .labels(Labels.of(label, text.get()))
                        .build())
                .build();
        registry.getPrometheusRegistry().register(collector);
    }

    /** Adds the series of calls. */
    public void calls(CallMeters meters) {
        registry.getPrometheusRegistry().register(new CallSeries(meters));
    }

    /**
     * Writes all series in a format that Prometheus reads.
     */
    void write(String contentType, OutputStream out) throws IOException {
        process();
        MetricSnapshots all = registry.getPrometheusRegistry().scrape();
        ExpositionFormats.init().findWriter(contentType).write(out, all);
    }

    /** All series of the registry itself as a table for people, in Markdown. */
    public String table() {
        process();
        return SeriesTable.of(registry.getPrometheusRegistry().scrape());
    }

    @Override
    public void close() {
        process().close();
        registry.close();
    }
}
