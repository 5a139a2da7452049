// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.scale;

import com.google.gson.JsonObject;
import io.tagbahn.bench.plot.Columns;
import io.tagbahn.bench.plot.LinePlot;
import io.tagbahn.bench.plot.LinePlot.Line;
import io.tagbahn.bench.plot.LinePlot.Point;
import io.tagbahn.bench.plot.Page;
import io.tagbahn.bench.plot.Report;
import io.tagbahn.server.ring.Placement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** The report of the {@link ReadBench}. */
public final class ReadReport implements Report {
    private static final List<Integer> NODES_ESTIMATED = List.of(5, 9, 20, 50, 100);

    private static final Columns<ReadRow> READS = new Columns<ReadRow>()
            .add("read", row -> row.read().label())
            .add("nodes", ReadRow::nodes)
            .add("connections", ReadRow::connections)
            .add("readsPerSecond", ReadRow::readsPerSecond)
            .add("cpuMicros", ReadRow::cpuMicros)
            .add("messages", ReadRow::messages)
            .add("hitShare", ReadRow::hitShare)
            .add("errors", ReadRow::errors);

    private static final Columns<ReadEstimateRow> ESTIMATES = new Columns<ReadEstimateRow>()
            .add("read", row -> row.read().label())
            .add("nodes", ReadEstimateRow::nodes)
            .add("uncachedMessages", ReadEstimateRow::uncached)
            .add("refillMessages", ReadEstimateRow::refills)
            .add("confirmationMessages", ReadEstimateRow::confirmations)
            .add("loggedChanges", ReadEstimateRow::changes);

    private final List<ReadRow> rows;
    private final int replicas;
    private final List<ReadEstimateRow> estimates = ReadModel.estimates(NODES_ESTIMATED, ScalePlan.REPLICAS_USUAL);

    /** @param replicas of the measured clusters; the estimates always assume the default */
    public ReadReport(List<ReadRow> rows, int replicas) {
        this.rows = List.copyOf(rows);
        this.replicas = replicas;
    }

    private static String across(int replicas) {
        return "nodes; k = " + Placement.format(replicas);
    }

    @Override
    public List<List<String>> table() {
        return READS.table(rows);
    }

    @Override
    public JsonObject json() {
        JsonObject document = READS.document(rows);
        document.addProperty("replicas", Placement.format(replicas));
        document.add("estimate", ESTIMATES.json(estimates));
        return document;
    }

    @Override
    public Map<String, List<List<String>>> moreTables() {
        return Map.of("estimate", ESTIMATES.table(estimates));
    }

    @Override
    public Map<String, String> plots() {
        List<Line> estimated = new ArrayList<>();
        for (RepeatedRead read : RepeatedRead.values()) {
            estimated.add(line(read.label(), read, ReadEstimateRow::messages));
            if (read.isStale()) {
                estimated.add(line(
                        read.isByConcept() ? "concept-uncached" : "name-uncached", read, ReadEstimateRow::uncached));
            }
        }
        Map<String, String> plots = new LinkedHashMap<>();
        plots.put("cpu", cpu("in total", row -> row.connections() == ReadMeter.CONNECTIONS));
        plots.put(
                "cpu-per-node-load", cpu("per node", row -> row.connections() == ReadMeter.CONNECTIONS * row.nodes()));
        plots.put(
                "estimate",
                new LinePlot("Estimate: messages per repeated read", across(ScalePlan.REPLICAS_USUAL), "", estimated)
                        .svg());
        return plots;
    }

    private String cpu(String connections, Predicate<ReadRow> selected) {
        List<Line> lines = Arrays.stream(RepeatedRead.values())
                .map(read -> new Line(
                        read.label(),
                        rows.stream()
                                .filter(selected.and(row -> row.read() == read))
                                .map(row -> new Point(row.nodes(), row.cpuMicros()))
                                .toList()))
                .toList();
        String title = "CPU of all nodes per repeated read, " + ReadMeter.CONNECTIONS + " connections " + connections;
        return new LinePlot(title, across(replicas), "µs", lines).svg();
    }

    private Line line(String name, RepeatedRead read, ToDoubleFunction<ReadEstimateRow> height) {
        return new Line(
                name,
                estimates.stream()
                        .filter(row -> row.read() == read)
                        .map(row -> new Point(row.nodes(), height.applyAsDouble(row)))
                        .toList());
    }

    @Override
    public String html(String machine) {
        Page page = new Page("Repeated reads").paragraph("Measured on " + machine + ".");
        plots().values().forEach(page::plot);
        page.paragraph("Repeated reads of " + ReadMeter.SERVICES + " service names or " + ReadMeter.CONCEPTS
                        + " concepts over HTTP. The figures include "
                        + ReadMeter.REGISTRATIONS_PER_SECOND + " registrations a second.")
                .table(table());
        page.paragraph("Estimated traffic per repeated read, if each node serves " + ReadModel.READS_PER_SECOND
                        + " a second and " + ReadModel.READS_PER_ROUND + " share a round of confirmations.")
                .table(ESTIMATES.table(estimates));
        return page.end();
    }
}
