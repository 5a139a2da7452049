// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.bench.paired.Comparison;
import io.tagbahn.bench.paired.ComparisonReport;
import io.tagbahn.bench.paired.Sample;
import io.tagbahn.bench.paired.Spread;
import io.tagbahn.bench.plot.Figure;

/** Converts a comparison to JSON. A figure that was not measured is left out. */
final class ComparisonJson {

    private ComparisonJson() {}

    static JsonObject document(ComparisonReport report) {
        JsonArray rows = new JsonArray();
        JsonArray ratios = new JsonArray();
        for (Comparison comparison : report.comparisons()) {
            comparison.results().forEach(result -> rows.add(row(comparison, result)));
            for (Comparison.Ratio ratio : comparison.ratios()) {
                JsonObject object = start(comparison);
                object.addProperty("build", ratio.build());
                object.addProperty("against", ratio.against());
                add(object, "ratio", ratio.spread());
                ratios.add(object);
            }
        }
        JsonArray notes = new JsonArray();
        report.notes().forEach(notes::add);
        JsonObject document = ResultFiles.document(rows);
        document.add("ratios", ratios);
        document.add("notes", notes);
        return document;
    }

    private static JsonObject row(Comparison comparison, Comparison.Result result) {
        JsonObject row = start(comparison);
        row.addProperty("program", result.name());
        row.addProperty("unit", comparison.unit().label());
        add(row, "median", result.values());
        add(row, "p99Millis", result.of(Sample::p99Millis).median());
        add(row, "cpuMicros", result.of(Sample::cpuMicros).median());
        row.addProperty("errors", result.errors());
        return row;
    }

    private static JsonObject start(Comparison comparison) {
        JsonObject object = new JsonObject();
        object.addProperty("row", comparison.row());
        object.addProperty("nodes", comparison.nodes());
        return object;
    }

    private static void add(JsonObject object, String medianName, Spread spread) {
        add(object, medianName, spread.median());
        add(object, "min", spread.min());
        add(object, "max", spread.max());
    }

    private static void add(JsonObject object, String name, double value) {
        if (Double.isFinite(value)) {
            object.addProperty(name, Figure.rounded(value));
        }
    }
}
