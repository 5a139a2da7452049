// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.metrics;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.Label;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Generates the manual's table of metrics. */
final class SeriesTable {

    private static final String OURS = "tagbahn_";

    private SeriesTable() {}

    static String of(MetricSnapshots snapshots) {
        Set<String> rows = new TreeSet<>();
        for (MetricSnapshot snapshot : snapshots) {
            if (snapshot.getMetadata().getPrometheusName().startsWith(OURS)) {
                rows.add("| `%s` | %s | %s | %s |\n"
                        .formatted(
                                name(snapshot),
                                kind(snapshot),
                                labels(snapshot),
                                snapshot.getMetadata().getHelp()));
            }
        }
        return "| series | kind | labels | meaning |\n|---|---|---|---|\n" + String.join("", rows);
    }

    private static String name(MetricSnapshot snapshot) {
        String name = snapshot.getMetadata().getPrometheusName();
        if (snapshot instanceof CounterSnapshot) {
            return name + "_total";
        }
        return snapshot instanceof InfoSnapshot ? name + "_info" : name;
    }

    private static String kind(MetricSnapshot snapshot) {
        if (snapshot instanceof CounterSnapshot) {
            return "counter";
        } else if (snapshot instanceof HistogramSnapshot) {
            return "histogram";
        }
        return snapshot instanceof InfoSnapshot ? "info" : "gauge";
    }

    private static String labels(MetricSnapshot snapshot) {
        return snapshot.getDataPoints().stream()
                .limit(1)
                .map(DataPointSnapshot::getLabels)
                .flatMap(labels -> labels.stream().map(Label::getName))
                .map(label -> "`" + label + "`")
                .collect(Collectors.joining(", "));
    }
}
