// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import io.tagbahn.bench.plot.BarPlot;
import io.tagbahn.bench.plot.BarPlot.Bar;
import io.tagbahn.bench.plot.BarPlot.Series;
import io.tagbahn.bench.plot.Figure;
import io.tagbahn.bench.plot.Page;
import io.tagbahn.bench.plot.Report;
import io.tagbahn.client.calls.CallCounters;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The report of the resilience benchmark. */
public final class ResilienceReport implements Report {

    private static final List<String> HEAD = List.of(
            "policy",
            "requests",
            "errorShare",
            "p50Millis",
            "p90Millis",
            "p95Millis",
            "maxMillis",
            "amplification",
            "restarts");

    private final List<ResilienceRow> rows;

    public ResilienceReport(List<ResilienceRow> rows) {
        this.rows = List.copyOf(rows);
    }

    @Override
    public List<List<String>> table() {
        List<List<String>> table = new ArrayList<>();
        table.add(HEAD);
        for (ResilienceRow row : rows) {
            table.add(List.of(
                    row.policy().toString(),
                    Long.toString(row.requests()),
                    Figure.of(row.errorShare()),
                    Figure.of(row.millis(50)),
                    Figure.of(row.millis(90)),
                    Figure.of(row.millis(95)),
                    Figure.of(row.millis(100)),
                    Figure.of(row.amplification()),
                    Integer.toString(row.restarts())));
        }
        return table;
    }

    /** Call counts by outcome. */
    @Override
    public Map<String, List<List<String>>> moreTables() {
        List<List<String>> table = new ArrayList<>();
        table.add(List.of(
                "policy",
                "answered",
                "outcomeUnknown",
                "notSent",
                "bulkheadFull",
                "breakersOpen",
                "throttled",
                "retries",
                "budgetSpent",
                "breakersOpened",
                "ejections"));
        for (ResilienceRow row : rows) {
            CallCounters counters = row.counters();
            table.add(Stream.concat(
                            Stream.of(row.policy().toString()),
                            LongStream.of(
                                            counters.answered(),
                                            counters.outcomeUnknown(),
                                            counters.notSent(),
                                            counters.bulkheadFull(),
                                            counters.breakersOpen(),
                                            counters.throttled(),
                                            counters.retries(),
                                            counters.budgetSpent(),
                                            counters.breakersOpened(),
                                            counters.ejections())
                                    .mapToObj(Long::toString))
                    .toList());
        }
        return Map.of("outcomes", table);
    }

    @Override
    public Map<String, String> plots() {
        List<String> groups = rows.stream().map(row -> row.policy().toString()).toList();
        Map<String, String> plots = new LinkedHashMap<>();
        plots.put(
                "latency",
                new BarPlot("Request latency", "ms", groups, List.of(bars("median", 50), bars("95th percentile", 95)))
                        .svg());
        plots.put(
                "errors",
                new BarPlot(
                                "Failed requests",
                                "%",
                                groups,
                                List.of(new Series(
                                        "errors",
                                        rows.stream()
                                                .map(row -> level(100 * row.errorShare()))
                                                .toList())))
                        .svg());
        return plots;
    }

    private Series bars(String name, double percentile) {
        return new Series(
                name,
                rows.stream()
                        .map(row -> new Bar(row.millis(percentile), row.millis(percentile), row.millis(percentile)))
                        .toList());
    }

    private static Bar level(double height) {
        return new Bar(height, height, height);
    }

    @Override
    public String html(String machine) {
        Page page = new Page("Callers of backends that leak memory")
                .paragraph("Measured on " + machine + ".")
                .paragraph("Backends leak memory on every request and hang once it is full. They are killed "
                        + "and restarted after three failed health checks. Callers discover them through the "
                        + "registry and send requests at a constant rate.")
                .paragraph("none: a random host and one attempt. retry: up to two retries on other "
                        + "hosts, without a budget. breaker, bulkhead: one per host. all: the "
                        + "library's defaults. Latencies include failed requests.");
        plots().values().forEach(page::plot);
        page.table(table());
        moreTables().values().forEach(page::table);
        return page.end();
    }
}
