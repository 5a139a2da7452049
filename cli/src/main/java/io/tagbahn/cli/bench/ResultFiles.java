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
import java.nio.file.Path;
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
        document.add("machine", MachineInfo.here());
        results.asMap().forEach(document::add);
        quickNote.ifPresent(note -> document.addProperty("quickRun", note));
        try {
            if (out != null) {
                save(out, name, document, report);
            }
        } finally {
            print(document, report, environment); // a bad --out must not lose the results of a long run
        }
    }

    private void save(Path folder, String name, JsonObject document, Report report) {
        Folders.write(folder.resolve(name + ".json"), document + "\n");
        Folders.write(folder.resolve(name + ".csv"), report.csv());
        report.moreTables()
                .forEach((part, table) -> Folders.write(folder.resolve(name + "-" + part + ".csv"), Report.csv(table)));
        String machine = MachineInfo.summary()
                + quickNote.map(note -> ". Quick run: " + note).orElse("");
        Folders.write(folder.resolve(name + ".html"), report.html(machine));
        report.plots().forEach((plot, svg) -> Folders.write(folder.resolve(name + "-" + plot + ".svg"), svg));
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
