// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import com.google.gson.JsonObject;
import io.tagbahn.bench.paired.Spread;
import io.tagbahn.bench.plot.Columns;
import io.tagbahn.bench.plot.Figure;
import io.tagbahn.bench.plot.Page;
import io.tagbahn.bench.plot.RangePlot;
import io.tagbahn.bench.plot.Report;
import io.tagbahn.bench.thesis.RegisterBench.ClusterSize;
import io.tagbahn.bench.thesis.RegisterBench.Plan;
import io.tagbahn.bench.thesis.RegisterBench.Sample;
import io.tagbahn.bench.thesis.RoundSchedule.WarmUp;
import io.tagbahn.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.DoubleStream;

/** The results of {@link RegisterBench}. Every ratio compares two timings of the same round. */
public final class RegisterReport implements Report {

    /** A run is noisy if the true median of its ratios may differ from the measured one by more than this share. */
    private static final double ERROR_MAX = 0.25;

    private static final String WHY_FASTER =
            "Several tags in a call are faster because they share one round trip, one instance record"
                    + " and one lease, and each node receives its share of them in one message.";

    /** Where the nodes ran. */
    private enum Nodes {
        BESIDE_THE_CLIENT,
        ANYWHERE
    }

    private record Row(
            Experiment way,
            Summary times,
            double p10Millis,
            double p90Millis,
            int calls,
            long bytes,
            long repeated,
            Spread ratio) {}

    private final Plan plan;
    private final ClusterSize cluster;
    private final WarmUp warmUp;
    private final List<Map<Experiment, Sample>> rounds;
    private final List<Row> rows;
    private final Nodes nodes;

    RegisterReport(Plan plan, ClusterSize cluster, WarmUp warmUp, List<Map<Experiment, Sample>> rounds) {
        this(plan, cluster, warmUp, rounds, Nodes.ANYWHERE);
    }

    private RegisterReport(
            Plan plan, ClusterSize cluster, WarmUp warmUp, List<Map<Experiment, Sample>> rounds, Nodes nodes) {
        this.nodes = nodes;
        this.plan = plan;
        this.cluster = cluster;
        this.warmUp = warmUp;
        this.rounds = List.copyOf(rounds);
        this.rows = rounds.get(0).keySet().stream().sorted().map(this::row).toList();
    }

    /** Returns a report which says that the nodes shared the client's machine. */
    public RegisterReport withLocalNodes() {
        return new RegisterReport(plan, cluster, warmUp, rounds, Nodes.BESIDE_THE_CLIENT);
    }

    private List<Sample> samples(Experiment way) {
        return rounds.stream()
                .map(round -> Objects.requireNonNull(round.get(way)))
                .toList();
    }

    private Row row(Experiment way) {
        List<Sample> samples = samples(way);
        long[] nanos = samples.stream().mapToLong(Sample::nanos).sorted().toArray();
        return new Row(
                way,
                Summary.ofNanos(nanos),
                percentileMillis(nanos, 10),
                percentileMillis(nanos, 90),
                samples.get(0).calls(),
                samples.get(0).bytes(),
                samples.stream().mapToLong(Sample::repeated).sum(),
                Spread.of(ratios(rounds, way)));
    }

    /** Uses the nearest rank. */
    private static double percentileMillis(long[] sortedNanos, int percent) {
        return sortedNanos[Math.ceilDiv(percent * sortedNanos.length, 100) - 1] / 1e6;
    }

    static DoubleStream ratios(List<Map<Experiment, Sample>> rounds, Experiment way) {
        return rounds.stream().mapToDouble(round -> ratio(round, way));
    }

    /** Divides a round's single-name time by its time for another way. */
    private static double ratio(Map<Experiment, Sample> round, Experiment way) {
        Sample single = Objects.requireNonNull(round.get(Experiment.REGISTER_SINGLE));
        return (double) single.nanos() / Objects.requireNonNull(round.get(way)).nanos();
    }

    private double ratio() {
        return row(Experiment.REGISTER_BATCHES).ratio().median();
    }

    private long repeated() {
        return rows.stream().mapToLong(Row::repeated).sum();
    }

    private boolean ratiosDisagree() {
        return !MedianInterval.of(ratios(rounds, Experiment.REGISTER_BATCHES)).isWithin(ERROR_MAX);
    }

    @Override
    public List<String> conclusion() {
        List<String> lines = new ArrayList<>();
        lines.add("Registering 30 tags per call is " + Figure.of(ratio())
                + " times as fast as registering one name per call.");
        if (repeated() > 0) {
            lines.add("This run is too noisy to trust: its times include " + Plural.of(repeated(), "repeated call")
                    + ". Check that every node is running. If the nodes are overloaded, lower --in-flight.");
        } else if (ratiosDisagree()) {
            lines.add(
                    "This run is too noisy to trust: its rounds disagree. Run it again on a quiet machine, or with a longer --duration, up to 120s.");
        }
        if (warmUp == WarmUp.TIMED_OUT) {
            lines.add("The warm-up timed out before JIT compilation had settled, so the ratio may be too high.");
        }
        return lines;
    }

    private String title() {
        return Plural.of(cluster.nodes(), "node") + ", " + Plural.of(cluster.replicas(), "replica") + ", "
                + Plural.of(plan.tags(), "tag") + ", up to " + Plural.of(plan.inFlight(), "call") + " in flight, "
                + Plural.of(rounds.size(), "round");
    }

    private List<List<String>> summary() {
        return new Columns<Row>()
                .add("operation", row -> row.way().label())
                .add("median ms", row -> row.times().medianMillis())
                .add("range", row -> row.times().range())
                .add("calls", Row::calls)
                .add("bytes", Row::bytes)
                .add("repeated", Row::repeated)
                .add("ratio", row -> row.ratio().median())
                .add(
                        "ratio range",
                        row -> Figure.of(row.ratio().min()) + " to "
                                + Figure.of(row.ratio().max()))
                .table(rows);
    }

    @Override
    public Map<String, List<List<String>>> summaries() {
        return Map.of(title(), summary());
    }

    @Override
    public List<String> legend() {
        return List.of(
                "Calls and bytes count the requests of one round.",
                "Repeated calls are those that the client had to send again, summed over all rounds.",
                "A ratio divides the single-name time by that row's time in the same round. The table has the median.",
                "Every tag was discovered after each registration.",
                WHY_FASTER);
    }

    private static Columns<Row> columns() {
        return new Columns<Row>()
                .add("mode", row -> row.way().mode())
                .add("medianMillis", row -> row.times().medianMillis())
                .add("minMillis", row -> row.times().minMillis())
                .add("maxMillis", row -> row.times().maxMillis())
                .add("calls", Row::calls)
                .add("bytes", Row::bytes)
                .add("repeated", Row::repeated)
                .add("ratio", row -> row.ratio().median())
                .add("ratioMin", row -> row.ratio().min())
                .add("ratioMax", row -> row.ratio().max())
                .add("p10Millis", Row::p10Millis)
                .add("p90Millis", Row::p90Millis);
    }

    @Override
    public List<List<String>> table() {
        return columns().table(rows);
    }

    @Override
    public JsonObject json() {
        JsonObject document = columns().document(rows);
        document.addProperty("nodes", cluster.nodes());
        document.addProperty("replicas", cluster.replicas());
        document.addProperty("tags", plan.tags());
        document.addProperty("inFlight", plan.inFlight());
        document.addProperty("rounds", rounds.size());
        document.addProperty("ratio", Figure.rounded(ratio()));
        document.addProperty("repeated", repeated());
        document.addProperty("noisy", repeated() > 0 || ratiosDisagree());
        document.addProperty("warmUpTimedOut", warmUp == WarmUp.TIMED_OUT);
        document.addProperty("conclusion", String.join("\n", conclusion()));
        document.addProperty("explanation", WHY_FASTER);
        return document;
    }

    private String plot(List<String> moreNotes) {
        List<String> notes = new ArrayList<>();
        notes.add(title() + ". Bars show the median, and error bars the 10th to the 90th percentile."
                + " Each ratio is the median of the ratios within the rounds.");
        notes.addAll(moreNotes);
        return new RangePlot(
                        "Single-name and multi-tag registration",
                        "Time to register all tags, in milliseconds (lower is better)",
                        rows.stream().map(RegisterReport::bar).toList(),
                        notes)
                .svg();
    }

    private static RangePlot.Bar bar(Row row) {
        String way = row.way().label().replace("register, ", "");
        String time = Figure.of(row.times().medianMillis()) + " ms";
        return new RangePlot.Bar(
                List.of(
                        way.substring(0, 1).toUpperCase(Locale.ROOT) + way.substring(1),
                        Plural.of(row.calls(), "call")),
                row.times().medianMillis(),
                row.p10Millis(),
                row.p90Millis(),
                row.way() == Experiment.REGISTER_SINGLE
                        ? List.of(time)
                        : List.of(time, Figure.of(row.ratio().median()) + " times as fast"));
    }

    private String origin(String machine) {
        return switch (nodes) {
            case BESIDE_THE_CLIENT -> "The client and all nodes shared one machine: " + machine + ".";
            case ANYWHERE -> "The client ran on " + machine + ".";
        };
    }

    @Override
    public Map<String, String> plots() {
        return Map.of("times", plot(List.of()));
    }

    /** The chart also repeats the conclusion's warnings, because its reader may see nothing else. */
    @Override
    public Map<String, String> plots(String machine) {
        List<String> notes = new ArrayList<>(List.of(WHY_FASTER, origin(machine)));
        conclusion().stream().skip(1).forEach(notes::add);
        return Map.of("times", plot(notes));
    }

    @Override
    public String html(String machine) {
        return new Page("Single-name and multi-tag registration")
                .preformatted(conclusion())
                .paragraph(origin(machine))
                .plot(plot(List.of()))
                .table(summary())
                .preformatted(legend())
                .end();
    }
}
