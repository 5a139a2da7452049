// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.tagbahn.bench.plot.Columns;
import io.tagbahn.bench.plot.Page;
import io.tagbahn.bench.plot.Report;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Presents the cold and warm results beside the thesis's figures, as text, CSV, plots and HTML. */
public final class ThesisReport implements Report {

    private static final List<String> LEGEND = List.of(
            "thesis: mean of ten runs with 1,000 DBpedia triples, on another machine:",
            "        " + ThesisFigures.MACHINE + ".",
            "        " + ThesisFigures.CITATION + ".",
            "cold:   mean; new node processes and a new client JVM for each run, as in the thesis.",
            "        The Jena row includes parsing the DBpedia ontology and reasoning over it.",
            "warm:   median; new, empty clusters in JVMs that have run for --warm-up. The Jena row reuses the reasoning.",
            "k:      the number of replicas.",
            "Repeated calls are those that a busy node refused and the client sent again, summed over all runs.");

    /** How much the text and the HTML page show. The CSV, the JSON and the plots' files are the same for both. */
    public enum Form {
        /** A small table for each experiment, on the largest cluster with the fewest replicas. */
        SUMMARY("Add --details to see every cluster size and replica count, with all statistics."),
        /** Every cluster, with all statistics. */
        DETAILS(
                "Details follow. coldJvm* are the cold runs; coldMillis is the first sample on a new cluster in warm JVMs.");

        private final String note;

        Form(String note) {
            this.note = note;
        }
    }

    private final List<ThesisRow> rows;
    private final Form form;
    private final NodeCache cache;

    public ThesisReport(List<ThesisRow> rows) {
        this(rows, Form.SUMMARY, new NodeCache(List.of()));
    }

    public ThesisReport(List<ThesisRow> rows, Form form, NodeCache cache) {
        this.rows = List.copyOf(rows);
        this.form = form;
        this.cache = cache;
    }

    /** Returns the rows of the largest cluster with the fewest replicas. */
    private List<ThesisRow> headlineRows() {
        return rows.stream()
                .min(Comparator.comparingInt((ThesisRow row) -> -row.nodes()).thenComparingInt(ThesisRow::replicas))
                .map(chosen -> rows.stream().filter(chosen::sameCluster).toList())
                .orElse(List.of());
    }

    private Map<String, List<ThesisRow>> experiments() {
        return headlineRows().stream()
                .collect(Collectors.groupingBy(ThesisRow::table, LinkedHashMap::new, Collectors.toList()));
    }

    @Override
    public Map<String, List<List<String>>> summaries() {
        Map<String, List<List<String>>> tables = new LinkedHashMap<>();
        if (form == Form.SUMMARY) {
            experiments().values().forEach(some -> tables.put(ThesisPlots.title(some.get(0)), summary(some)));
        }
        return tables;
    }

    private static List<List<String>> summary(List<ThesisRow> experiment) {
        return withTimes(new Columns<>()).table(experiment);
    }

    private static Columns<ThesisRow> withTimes(Columns<ThesisRow> columns) {
        return columns.add("operation", row -> row.experiment().label())
                .add("thesis ms", ThesisReport::quoted)
                .add("cold ms", ThesisRow::coldJvmMeanMillis)
                .add("cold range", row -> row.coldJvm().map(Summary::range))
                .add("cold repeated", row -> row.coldJvm().map(cold -> row.coldJvmRepeated()))
                .add("warm ms", row -> row.times().medianMillis())
                .add("warm range", row -> row.times().range())
                .add("warm repeated", ThesisRow::repeated);
    }

    @Override
    public List<String> conclusion() {
        return Conclusion.of(headlineRows());
    }

    @Override
    public List<List<String>> overview() {
        return withTimes(new Columns<ThesisRow>().add("nodes", ThesisRow::nodes).add("k", ThesisRow::replicas))
                .table(rows.stream()
                        .sorted(Comparator.comparingInt(ThesisRow::nodes).thenComparingInt(ThesisRow::replicas))
                        .toList());
    }

    @Override
    public List<String> legend() {
        String cacheNote = "The nodes of cold runs use " + cache.description() + ", as tagbahn serve does here.";
        return Stream.concat(LEGEND.stream(), Stream.of(cacheNote, form.note)).toList();
    }

    private Columns<ThesisRow> columns() {
        return new Columns<ThesisRow>()
                .add("table", ThesisRow::table)
                .add("mode", ThesisRow::mode)
                .add("nodes", ThesisRow::nodes)
                .add("replicas", ThesisRow::replicas)
                .add("runs", ThesisRow::runs)
                .add("samples", row -> row.times().samples())
                .add("meanMillis", row -> row.times().meanMillis())
                .add("medianMillis", row -> row.times().medianMillis())
                .add("p95Millis", row -> row.times().p95Millis())
                .add("stdevMillis", row -> row.times().stdevMillis())
                .add("floorMillis", ThesisRow::floorMillis)
                .tableOnly("timesFloor", ThesisRow::timesFloor)
                .add("rawMillis", ThesisRow::rawMillis)
                .add("repeated", ThesisRow::repeated)
                .add("coldMillis", ThesisRow::coldMillis)
                .add("singleToThis", row -> row.singleToThis(rows))
                .add("coldJvmRuns", ThesisRow::coldJvmRuns)
                .add("coldJvmMeanMillis", row -> orNull(row.coldJvmMeanMillis()))
                .add("coldJvmMedianMillis", row -> orNull(row.coldJvmMedianMillis()))
                .add("thesisMillis", ThesisReport::quoted)
                .tableOnly("thesisSource", row -> row.thesisMillis().isPresent() ? ThesisFigures.SOURCE : "-")
                .add("minMillis", row -> row.times().minMillis())
                .add("maxMillis", row -> row.times().maxMillis())
                .add("coldJvmMinMillis", row -> row.coldJvm().map(Summary::minMillis))
                .add("coldJvmMaxMillis", row -> row.coldJvm().map(Summary::maxMillis))
                .add("coldJvmRepeated", row -> row.coldJvm().map(cold -> row.coldJvmRepeated()));
    }

    @Override
    public List<List<String>> table() {
        return columns().table(rows);
    }

    @Override
    public JsonObject json() {
        JsonObject document = columns().document(rows);
        document.addProperty("conclusion", String.join("\n", conclusion()));
        document.addProperty("coldJvmCache", cache.description());
        JsonObject thesis = new JsonObject();
        thesis.addProperty("citation", ThesisFigures.CITATION);
        thesis.addProperty("machine", ThesisFigures.MACHINE);
        thesis.addProperty("note", "thesisMillis is the mean of ten cold runs on another machine");
        document.add("thesis", thesis);
        return document;
    }

    private static Object orNull(OptionalDouble value) {
        return value.isPresent() ? value : JsonNull.INSTANCE;
    }

    /** Returns the figure of the thesis as it was published, without rounding. */
    private static Object quoted(ThesisRow row) {
        OptionalDouble millis = row.thesisMillis();
        return millis.isPresent() ? BigDecimal.valueOf(millis.getAsDouble()) : JsonNull.INSTANCE;
    }

    @Override
    public Map<String, String> plots() {
        Map<String, String> plots = new LinkedHashMap<>();
        experiments().forEach((name, some) -> plots.put(name, ThesisPlots.summary(some)));
        plots.putAll(ThesisPlots.details(rows));
        return plots;
    }

    @Override
    public String html(String machine) {
        Page page = new Page("The thesis's experiments")
                .preformatted(conclusion())
                .paragraph("Cold and warm runs were measured on " + machine + ".");
        experiments()
                .values()
                .forEach(some -> page.plot(ThesisPlots.summary(some)).table(summary(some)));
        page.preformatted(legend());
        if (form == Form.SUMMARY) {
            return page.end();
        }
        page.table(overview())
                .paragraph(
                        "The plots below use a logarithmic scale. On warm bars, the whisker ends at the 95th percentile"
                                + " and the black mark is the echo: the same calls and bytes to a server that does nothing.")
                .paragraph("T2: single registers each name with its own call, in parallel; batch30 registers one"
                        + " instance with thirty tags per call; multi uses one call. T3: single sends one discover per"
                        + " name, in parallel; multi sends one tagDiscover. T4 calls serviceNames. The consumer flow"
                        + " finds every dbo:Agent with Jena's RDFS reasoner.");
        ThesisPlots.details(rows).values().forEach(page::plot);
        return page.table(table()).end();
    }
}
