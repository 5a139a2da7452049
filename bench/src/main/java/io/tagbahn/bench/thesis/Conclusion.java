// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.bench.plot.Figure;
import io.tagbahn.bench.thesis.ThesisPlan.Setup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/** Answers the thesis's main question from the measured rows: is multi-tag registration faster than single-name? */
final class Conclusion {

    private Conclusion() {}

    /** Returns a verdict and its evidence for the largest cluster with the fewest replicas; nothing without such rows. */
    static List<String> of(List<ThesisRow> rows) {
        Optional<ThesisRow> chosen = rows.stream()
                .filter(row -> row.experiment() == Experiment.REGISTER_AT_ONCE)
                .min(Comparator.comparingInt((ThesisRow row) -> -row.nodes()).thenComparingInt(ThesisRow::replicas));
        return chosen.flatMap(multi -> rows.stream()
                        .filter(row -> row.experiment() == Experiment.REGISTER_SINGLE && row.sameCluster(multi))
                        .findFirst()
                        .map(single -> of(single, multi)))
                .orElse(List.of());
    }

    private static List<String> of(ThesisRow single, ThesisRow multi) {
        double singleMillis = single.times().medianMillis();
        double multiMillis = multi.times().medianMillis();
        List<String> lines = new ArrayList<>();
        lines.add("Multi-tag registration is " + speed(singleMillis, multiMillis) + " single-name registration ("
                + new Setup(multi.nodes(), multi.replicas()).label() + ", warm).");
        lines.add("  warm:   " + evidence(singleMillis, multiMillis, "in one call"));
        OptionalDouble coldSingle = single.coldJvmMeanMillis();
        OptionalDouble coldMulti = multi.coldJvmMeanMillis();
        if (coldSingle.isPresent() && coldMulti.isPresent()) {
            lines.add("  cold:   " + evidence(coldSingle.getAsDouble(), coldMulti.getAsDouble(), "in one call"));
        }
        // The thesis never sent more than 30 tags in a call.
        OptionalDouble thesisSingle = single.thesisMillis();
        OptionalDouble thesisBatches =
                ThesisFigures.meanMillis(Experiment.REGISTER_BATCHES, multi.nodes(), multi.replicas());
        if (thesisSingle.isPresent() && thesisBatches.isPresent()) {
            lines.add("  thesis: "
                    + evidence(thesisSingle.getAsDouble(), thesisBatches.getAsDouble(), "with 30 tags per call")
                    + ", on another machine");
        }
        return lines;
    }

    private static String speed(double singleMillis, double multiMillis) {
        return multiMillis <= singleMillis
                ? Figure.of(singleMillis / multiMillis) + " times as fast as"
                : Figure.of(multiMillis / singleMillis) + " times as slow as";
    }

    private static String evidence(double singleMillis, double multiMillis, String how) {
        return Figure.of(singleMillis) + " ms with one name per call, " + Figure.of(multiMillis) + " ms " + how + " ("
                + Figure.of(singleMillis / multiMillis) + "x)";
    }
}
