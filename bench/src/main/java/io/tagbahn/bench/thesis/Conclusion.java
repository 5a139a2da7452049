// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.bench.plot.Figure;
import io.tagbahn.bench.thesis.ThesisPlan.Setup;
import io.tagbahn.text.Plural;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Function;

/** Answers the thesis's main question from the measured rows: is multi-tag registration faster than single-name? */
final class Conclusion {

    /** The times to register everything with one name per call, and with several tags per call. */
    private record Comparison(double singleMillis, double multiMillis) {

        String speed() {
            return multiMillis <= singleMillis
                    ? Figure.of(singleMillis / multiMillis) + " times as fast"
                    : Figure.of(multiMillis / singleMillis) + " times as slow";
        }

        String evidence() {
            return speed() + ", " + Figure.of(multiMillis) + " ms against " + Figure.of(singleMillis) + " ms";
        }
    }

    private Conclusion() {}

    /**
     * Returns a verdict and its evidence. The thesis ran cold and sent 30 tags per call, so only that ratio stands beside
     * the thesis's.
     *
     * @param rows the rows of one cluster size and replica count
     */
    static List<String> of(List<ThesisRow> rows) {
        Optional<Comparison> cold = compare(rows, Experiment.REGISTER_BATCHES, ThesisRow::coldJvmMeanMillis);
        Optional<Comparison> thesis = compare(rows, Experiment.REGISTER_BATCHES, ThesisRow::thesisMillis);
        Optional<Comparison> best = compare(
                rows,
                Experiment.REGISTER_AT_ONCE,
                row -> OptionalDouble.of(row.times().medianMillis()));
        Optional<Comparison> headline = cold.or(() -> best);
        if (headline.isEmpty()) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        lines.add("Multi-tag registration is " + headline.get().speed() + " as single-name registration"
                + (cold.isPresent() ? "" : " in the best case") + " ("
                + new Setup(rows.get(0).nodes(), rows.get(0).replicas()).label() + ").");
        if (cold.isPresent()) {
            lines.add(
                    "  Like for like (cold, 30 tags per call):   " + cold.get().evidence());
            thesis.ifPresent(times -> lines.add("  The thesis (the same, another machine):   " + times.evidence()));
        } else {
            lines.add("  There were no cold runs, so no ratio can be compared with the thesis's.");
        }
        best.ifPresent(times -> lines.add("  Best case (warm, all tags in one call):   " + times.evidence()));
        lines.addAll(basis(rows));
        return Collections.unmodifiableList(lines);
    }

    /** Says how many runs the ratios rest on, and whether load shedding is part of them. */
    private static List<String> basis(List<ThesisRow> rows) {
        ThesisRow first = rows.get(0);
        String runs = "The figures come from " + Plural.of(first.coldJvmRuns(), "cold run") + ", and from "
                + Plural.of(first.times().samples(), "sample") + " in " + Plural.of(first.runs(), "warm run") + ".";
        int repeated = rows.stream()
                .filter(row -> row.table().equals(Experiment.REGISTER_SINGLE.table()))
                .mapToInt(row -> row.repeated() + row.coldJvmRepeated())
                .sum();
        return repeated == 0
                ? List.of(runs)
                : List.of(
                        runs,
                        "The nodes were overloaded, so the times to register include "
                                + Plural.of(repeated, "repeated call") + ".",
                        "'tagbahn bench register' limits the calls in flight, which avoids that.");
    }

    private static Optional<Comparison> compare(
            List<ThesisRow> rows, Experiment multiTag, Function<ThesisRow, OptionalDouble> millis) {
        return time(rows, Experiment.REGISTER_SINGLE, millis)
                .flatMap(single -> time(rows, multiTag, millis).map(multi -> new Comparison(single, multi)));
    }

    private static Optional<Double> time(
            List<ThesisRow> rows, Experiment experiment, Function<ThesisRow, OptionalDouble> millis) {
        return rows.stream()
                .filter(row -> row.experiment() == experiment)
                .flatMap(row -> millis.apply(row).stream().boxed())
                .findFirst();
    }
}
