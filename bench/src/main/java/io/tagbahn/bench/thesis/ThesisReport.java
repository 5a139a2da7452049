// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.bench.plot.Figure;
import io.tagbahn.bench.plot.Page;
import io.tagbahn.bench.plot.Report;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/** Presents the cold and warm results beside the thesis's figures, as text, CSV, plots and HTML. */
public final class ThesisReport implements Report {

    private static final String ABSENT = "-";

    private static final List<String> HEADER = List.of(
            "table",
            "mode",
            "nodes",
            "replicas",
            "runs",
            "samples",
            "meanMillis",
            "medianMillis",
            "p95Millis",
            "stdevMillis",
            "floorMillis",
            "timesFloor",
            "rawMillis",
            "repeated",
            "coldMillis",
            "singleToThis",
            "coldJvmRuns",
            "coldJvmMeanMillis",
            "coldJvmMedianMillis",
            "thesisMillis",
            "thesisSource");

    private static final List<String> LEGEND = List.of(
            "thesis: mean of ten runs with 1,000 DBpedia triples, on another machine:",
            "        " + ThesisFigures.MACHINE + ".",
            "        " + ThesisFigures.CITATION + ".",
            "cold:   mean; new node processes and a new client JVM for each run, as in the thesis.",
            "        The Jena row includes parsing the DBpedia ontology and reasoning over it.",
            "warm:   median; new, empty clusters in JVMs that have run for --warm-up. The Jena row reuses the reasoning.",
            "Details follow. coldJvm* are the cold runs; coldMillis is the first sample on a new cluster in warm JVMs.");

    private final List<ThesisRow> rows;

    public ThesisReport(List<ThesisRow> rows) {
        this.rows = List.copyOf(rows);
    }

    @Override
    public List<String> conclusion() {
        return Conclusion.of(rows);
    }

    @Override
    public List<List<String>> overview() {
        List<List<String>> table = new ArrayList<>();
        table.add(List.of("nodes", "k", "operation", "thesis ms", "cold ms", "warm ms"));
        rows.stream()
                .sorted(Comparator.comparingInt(ThesisRow::nodes).thenComparingInt(ThesisRow::replicas))
                .forEach(row -> table.add(List.of(
                        Integer.toString(row.nodes()),
                        Integer.toString(row.replicas()),
                        row.experiment().label(),
                        quoted(row.thesisMillis()),
                        rounded(row.coldJvmMeanMillis()),
                        Figure.of(row.times().medianMillis()))));
        return table;
    }

    @Override
    public List<String> legend() {
        return LEGEND;
    }

    @Override
    public List<List<String>> table() {
        List<List<String>> table = new ArrayList<>();
        table.add(HEADER);
        for (ThesisRow row : rows) {
            Summary times = row.times();
            table.add(List.of(
                    row.table(),
                    row.mode(),
                    Integer.toString(row.nodes()),
                    Integer.toString(row.replicas()),
                    Integer.toString(row.runs()),
                    Integer.toString(times.samples()),
                    Figure.of(times.meanMillis()),
                    Figure.of(times.medianMillis()),
                    Figure.of(times.p95Millis()),
                    Figure.of(times.stdevMillis()),
                    Figure.of(row.floorMillis()),
                    Figure.of(row.timesFloor()),
                    Figure.of(row.rawMillis()),
                    Integer.toString(row.repeated()),
                    Figure.of(row.coldMillis()),
                    rounded(row.singleToThis(rows)),
                    Integer.toString(row.coldJvmRuns()),
                    rounded(row.coldJvmMeanMillis()),
                    rounded(row.coldJvmMedianMillis()),
                    quoted(row.thesisMillis()),
                    row.thesisMillis().isPresent() ? ThesisFigures.SOURCE : ABSENT));
        }
        return table;
    }

    private static String rounded(OptionalDouble value) {
        return value.isPresent() ? Figure.of(value.getAsDouble()) : ABSENT;
    }

    /** Formats a figure of the thesis as it was published, without rounding. */
    private static String quoted(OptionalDouble value) {
        return value.isPresent() ? BigDecimal.valueOf(value.getAsDouble()).toPlainString() : ABSENT;
    }

    @Override
    public Map<String, String> plots() {
        return ThesisPlots.of(rows);
    }

    @Override
    public String html(String machine) {
        Page page = new Page("The thesis's experiments")
                .preformatted(conclusion())
                .paragraph("Cold and warm runs were measured on " + machine + ".")
                .table(overview())
                .preformatted(legend())
                .paragraph("The plots use a logarithmic scale. On warm bars, the whisker ends at the 95th percentile"
                        + " and the black mark is the echo: the same calls and bytes to a server that does nothing.")
                .paragraph("T2: single registers each name with its own call, in parallel; batch30 registers one"
                        + " instance with thirty tags per call; multi uses one call. T3: single sends one discover per"
                        + " name, in parallel; multi sends one tagDiscover. T4 calls serviceNames. The consumer flow"
                        + " finds every dbo:Agent with Jena's RDFS reasoner.");
        plots().values().forEach(page::plot);
        return page.table(table()).end();
    }
}
