// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Output;
import io.tagbahn.cli.console.TerminalText;
import io.tagbahn.model.OntologyImpact;
import io.tagbahn.model.OntologyImpact.Change;
import io.tagbahn.text.Plural;
import java.util.List;

/** Prints an impact report, as a plan or as JSON. */
final class ImpactOutput {

    private ImpactOutput() {}

    /** Prints breaking changes first, each with its remedy, and then whatever the report lacks. */
    static void print(Output out, OntologyImpact impact) {
        section(
                out,
                "Breaking changes:",
                impact.changes().stream().filter(Change::breaking).toList());
        section(
                out,
                "Safe changes:",
                impact.changes().stream().filter(change -> !change.breaking()).toList());
        if (impact.omitted() > 0) {
            out.line("Not shown, because the report is too long: " + Plural.of(impact.omitted(), "change") + ".");
        }
        if (impact.hidden() > 0) {
            out.line("Not shown, because you may not read their namespaces: "
                    + Plural.of(impact.hidden(), "breaking change") + ".");
        }
        if (!impact.incomplete().isEmpty()) {
            out.line("The report is incomplete:");
            impact.incomplete().forEach(gap -> out.line("  " + TerminalText.line(gap)));
        }
    }

    private static void section(Output out, String heading, List<Change> changes) {
        if (!changes.isEmpty()) {
            out.line(heading);
        }
        for (Change change : changes) {
            out.line("  " + (change.breaking() ? "! " : "* ")
                    + TerminalText.line(
                            change.namespace().map(name -> "[" + name + "] ").orElse("") + change.summary()));
            change.remedy().ifPresent(remedy -> out.line("    " + TerminalText.line(remedy)));
        }
    }

    /** Returns the same fields as the HTTP API. */
    static JsonObject json(OntologyImpact impact) {
        JsonArray changes = new JsonArray();
        impact.changes().forEach(change -> changes.add(json(change)));
        JsonObject json = new JsonObject();
        json.addProperty("breaking", impact.breaking());
        json.add("changes", changes);
        json.addProperty("omitted", impact.omitted());
        json.addProperty("hidden", impact.hidden());
        json.add("incomplete", JsonOutput.strings(impact.incomplete()));
        return json;
    }

    private static JsonObject json(Change change) {
        JsonObject json = new JsonObject();
        json.addProperty("kind", change.kind());
        json.addProperty("breaking", change.breaking());
        change.namespace().ifPresent(name -> json.addProperty("namespace", name));
        change.concept().ifPresent(name -> json.addProperty("concept", name));
        change.query().ifPresent(query -> json.addProperty("query", query));
        json.add("services", JsonOutput.strings(change.affected().services()));
        json.add("tokens", JsonOutput.strings(change.affected().tokens()));
        json.add("watches", JsonOutput.strings(change.affected().watches()));
        json.add("callers", JsonOutput.strings(change.affected().callers()));
        json.addProperty("omitted", change.affected().omitted());
        json.addProperty("summary", change.summary());
        change.remedy().ifPresent(remedy -> json.addProperty("remedy", remedy));
        change.renamedTo().ifPresent(name -> json.addProperty("renamedTo", name));
        return json;
    }
}
