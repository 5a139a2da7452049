// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.plot;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;

/** The results of a benchmark as text, CSV, JSON, SVG and HTML. The first row of every table is its header. */
public interface Report {

    /** Lines that state the main result. They are printed first. */
    default List<String> conclusion() {
        return List.of();
    }

    /** A short table of the most important figures, printed before the main table; empty for none. */
    default List<List<String>> overview() {
        return List.of();
    }

    /** Small tables by title, printed in place of the overview and the main table; empty for none. */
    default Map<String, List<List<String>>> summaries() {
        return Map.of();
    }

    /** Lines that explain the overview's columns. */
    default List<String> legend() {
        return List.of();
    }

    /** The main table. Cells must not contain commas. */
    List<List<String>> table();

    /** The same results as a JSON document, with the lines of the main table in {@code rows}. */
    JsonObject json();

    /** Further tables, by file name. */
    default Map<String, List<List<String>>> moreTables() {
        return Map.of();
    }

    /** SVG documents, by file name. */
    Map<String, String> plots();

    /** The same documents for use outside the page, where a chart may have to say where and when it was measured. */
    default Map<String, String> plots(String machine) {
        return plots();
    }

    /**
     * Renders the whole report as a self-contained page.
     *
     * @param machine a description of the machine that ran the benchmark, with the version and the date
     */
    String html(String machine);

    /** The main table as CSV. */
    default String csv() {
        return csv(table());
    }

    static String csv(List<List<String>> table) {
        StringBuilder csv = new StringBuilder();
        table.forEach(row -> csv.append(String.join(",", row)).append('\n'));
        return csv.toString();
    }
}
