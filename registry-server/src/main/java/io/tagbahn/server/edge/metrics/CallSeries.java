// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Unit;
import io.tagbahn.server.edge.CallMeters;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Exports {@link CallMeters} as Prometheus series. */
final class CallSeries implements MultiCollector {

    private final CallMeters meters;
    /** Cached, because the Prometheus library validates and sorts labels on every construction. */
    private final Map<CallMeters.Meter, MeterLabels> labels = new ConcurrentHashMap<>();

    private record MeterLabels(Labels times, Map<CallMeters.Outcome, Labels> ends) {
        static MeterLabels of(CallMeters.Meter meter) {
            Labels times = Labels.of("operation", meter.operation(), "protocol", meter.protocol());
            Map<CallMeters.Outcome, Labels> ends = new EnumMap<>(CallMeters.Outcome.class);
            for (CallMeters.Outcome outcome : CallMeters.Outcome.values()) {
                ends.put(outcome, times.add("outcome", outcome.name().toLowerCase(Locale.ROOT)));
            }
            return new MeterLabels(times, ends);
        }
    }

    CallSeries(CallMeters meters) {
        this.meters = meters;
    }

    @Override
    public MetricSnapshots collect() {
        CounterSnapshot.Builder ends =
                CounterSnapshot.builder().name("tagbahn_calls").help("Completed calls, by outcome.");
        HistogramSnapshot.Builder times = HistogramSnapshot.builder()
                .name("tagbahn_call_seconds")
                .unit(Unit.SECONDS)
                .help("Call latency, from reading the request to producing the response.");
        for (CallMeters.Meter meter : meters.all()) {
            MeterLabels of = labels.computeIfAbsent(meter, MeterLabels::of);
            of.ends()
                    .forEach((outcome, ofEnd) -> ends.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                            .labels(ofEnd)
                            .value((double) meter.ended(outcome))
                            .build()));
            times.dataPoint(HistogramSnapshot.HistogramDataPointSnapshot.builder()
                    .labels(of.times())
                    .classicHistogramBuckets(
                            ClassicHistogramBuckets.of(CallMeters.Meter.bucketBounds(), meter.counts()))
                    .sum(meter.seconds())
                    .build());
        }
        return MetricSnapshots.of(ends.build(), times.build());
    }
}
