// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import io.tagbahn.bench.plot.BarPlot;
import io.tagbahn.bench.plot.BarPlot.Bar;
import io.tagbahn.bench.plot.BarPlot.Series;
import io.tagbahn.bench.plot.Figure;
import io.tagbahn.bench.plot.Page;
import io.tagbahn.bench.plot.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The report of the affinity benchmark. */
public final class AffinityReport implements Report {

    private static final List<String> HEAD = List.of(
            "policy",
            "case",
            "ratePerSecond",
            "meanMillis",
            "medianMillis",
            "p90Millis",
            "p95Millis",
            "maxMillis",
            "completed",
            "errors");

    private final List<AffinityRow> rows;

    public AffinityReport(List<AffinityRow> rows) {
        this.rows = List.copyOf(rows);
    }

    @Override
    public List<List<String>> table() {
        List<List<String>> table = new ArrayList<>();
        table.add(HEAD);
        for (AffinityRow row : rows) {
            table.add(List.of(
                    row.route().toString(),
                    row.situation(),
                    Figure.of(row.ratePerSecond()),
                    Figure.of(row.meanMillis()),
                    Figure.of(row.millis(50)),
                    Figure.of(row.millis(90)),
                    Figure.of(row.millis(95)),
                    Figure.of(row.millis(100)),
                    Long.toString(row.completed()),
                    Long.toString(row.errors())));
        }
        return table;
    }

    /** Returns by how many percent a row's mean latency is below that of random routing at the same load. */
    public double percentBelowRandom(AffinityRow row) {
        return rows.stream()
                .filter(other -> other.route() == Route.RANDOM
                        && other.situation().equals(row.situation())
                        && other.ratePerSecond() == row.ratePerSecond())
                .findFirst()
                .map(row::percentBelow)
                .orElseThrow();
    }

    @Override
    public Map<String, List<List<String>>> moreTables() {
        List<List<String>> table = new ArrayList<>();
        table.add(List.of("policy", "case", "ratePerSecond", "meanPercentBelowRandom", "errors"));
        rows.stream()
                .filter(row -> row.route() == Route.NEAR)
                .forEach(row -> table.add(List.of(
                        row.route().toString(),
                        row.situation(),
                        Figure.of(row.ratePerSecond()),
                        Figure.of(percentBelowRandom(row)),
                        Long.toString(row.errors()))));
        return Map.of("summary", table);
    }

    @Override
    public Map<String, String> plots() {
        List<String> groups = rows.stream()
                .map(row -> row.route() + ", " + Figure.of(row.ratePerSecond()) + "/s"
                        + (row.situation().equals(PipelineZone.OVERLOAD) ? " (o)" : ""))
                .toList();
        List<Bar> bars = rows.stream()
                .map(row -> new Bar(row.meanMillis(), row.millis(95), row.millis(50)))
                .toList();
        return Map.of(
                "latency",
                new BarPlot(
                                "Latency of five stages in two zones: mean, median (mark), p95 (line)",
                                "ms",
                                groups,
                                List.of(new Series("mean", bars)))
                        .svg());
    }

    @Override
    public String html(String machine) {
        Page page = new Page("A pipeline in two zones")
                .paragraph("Measured on " + machine + ".")
                .paragraph("Each request passes through five stages, and each zone has one instance of every stage. "
                        + "Every hop goes through a router. Cross-zone calls are delayed in both directions. Requests enter in the "
                        + "first zone. (o) marks the overload case: the first zone's instance of stage 3 is slower, "
                        + "handles one request at a time, and cannot keep up.")
                .paragraph("random: any instance. nearest: always the instance in the same zone. near (the "
                        + "router's default): the instance in the same zone while it has capacity.");
        plots().values().forEach(page::plot);
        page.table(table());
        moreTables().values().forEach(page::table);
        return page.end();
    }
}
