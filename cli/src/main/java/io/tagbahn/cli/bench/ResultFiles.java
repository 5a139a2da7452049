// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import com.google.gson.JsonObject;
import io.tagbahn.bench.plot.Report;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Folders;
import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.Table;
import io.tagbahn.server.node.Build;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The output options of a benchmark. Prints a table or JSON, and optionally saves result files. */
@HelpGroup(Section.OUTPUT)
final class ResultFiles {

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Save the results in this directory as JSON, CSV, SVG and a self-contained HTML page.")
    private @Nullable Path out;

    @Mixin
    private JsonOption json = new JsonOption();

    private Optional<String> quickNote = Optional.empty();

    /**
     * Makes every form of the results say how far a {@code --quick} run can be trusted.
     *
     * @param note a sentence without its full stop
     */
    void noteQuickRun(boolean quick, String note) {
        quickNote = quick ? Optional.of(note) : Optional.empty();
    }

    /**
     * Prints the results and, with {@code --out}, saves them.
     *
     * @param name the benchmark's name, which starts each file name
     */
    void publish(String name, Report report, Environment environment) {
        publish(name, report.json(), report, environment);
    }

    /** @param results the report's JSON, with the caller's additions */
    void publish(String name, JsonObject results, Report report, Environment environment) {
        JsonObject document = new JsonObject();
        String date = LocalDate.now(ZoneOffset.UTC).toString();
        document.addProperty("date", date);
        document.addProperty("version", version());
        document.add("machine", MachineInfo.here());
        results.asMap().forEach(document::add);
        quickNote.ifPresent(note -> document.addProperty("quickRun", note));
        Optional<String> saved;
        try {
            saved = Optional.ofNullable(out).map(folder -> save(folder, files(name, document, report, date)));
        } finally {
            print(document, report, environment); // a bad --out must not lose the results of a long run
        }
        environment.out().flush();
        saved.ifPresent(environment::printStatus);
    }

    /** Writes the files, and returns a message that says where they are. */
    private static String save(Path folder, Map<String, String> files) {
        files.forEach((file, text) -> Folders.write(folder.resolve(file), text));
        return "saved " + String.join(", ", files.keySet()) + " in "
                + folder.toAbsolutePath().normalize();
    }

    private static String version() {
        return Objects.requireNonNullElse(ResultFiles.class.getPackage().getImplementationVersion(), "(not packaged)")
                + Build.commit().map(id -> " (commit " + id + ")").orElse("");
    }

    /** Returns the content of each file by its name. */
    private Map<String, String> files(String name, JsonObject document, Report report, String date) {
        String origin = MachineInfo.summary() + ", with Tagbahn " + version() + ", on " + date
                + quickNote.map(note -> ". Quick run: " + note).orElse("");
        Map<String, String> files = new LinkedHashMap<>();
        files.put(name + ".html", report.html(origin));
        report.plots(origin).forEach((plot, svg) -> files.put(name + "-" + plot + ".svg", svg));
        files.put(name + ".csv", Report.csv(withOrigin(report.table(), date)));
        report.moreTables().forEach((part, table) -> files.put(name + "-" + part + ".csv", Report.csv(table)));
        files.put(name + ".json", document + "\n");
        return files;
    }

    /** Appends the date, the version and the machine to each row, so that the rows of several runs can share a sheet. */
    private static List<List<String>> withOrigin(List<List<String>> table, String date) {
        List<String> origin = List.of(date, version(), MachineInfo.summary().replace(',', ';'));
        List<List<String>> rows = new ArrayList<>();
        for (List<String> row : table) {
            List<String> cells = new ArrayList<>(row);
            cells.addAll(rows.isEmpty() ? List.of("date", "version", "machine") : origin);
            rows.add(cells);
        }
        return rows;
    }

    private void print(JsonObject document, Report report, Environment environment) {
        if (json.isEnabled()) {
            environment.out().json(document);
            return;
        }
        if (report.summaries().isEmpty()) {
            printInFull(report, environment);
        } else {
            printSummaries(report, environment);
        }
        quickNote.ifPresent(note -> {
            environment.out().line("");
            environment.out().line("Quick run: " + note + ".");
        });
    }

    private static void printSummaries(Report report, Environment environment) {
        report.conclusion().forEach(environment.out()::line);
        report.summaries().forEach((title, table) -> {
            environment.out().line("");
            environment.out().line(title);
            Table.printFigures(environment.out(), table);
        });
        environment.out().line("");
        report.legend().forEach(environment.out()::line);
    }

    private static void printInFull(Report report, Environment environment) {
        if (!report.overview().isEmpty()) {
            report.conclusion().forEach(environment.out()::line);
            environment.out().line("");
            Table.printFigures(environment.out(), report.overview());
            environment.out().line("");
            report.legend().forEach(environment.out()::line);
            environment.out().line("");
        }
        Table.printFigures(environment.out(), report.table());
        report.moreTables().values().forEach(table -> {
            environment.out().line("");
            Table.printFigures(environment.out(), table);
        });
    }
}
