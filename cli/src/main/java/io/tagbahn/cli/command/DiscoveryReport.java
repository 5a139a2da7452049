// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.Output;
import io.tagbahn.cli.console.Table;
import io.tagbahn.cli.terms.TermExpander;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Degree;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Match;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a discovery, as text or JSON.
 *
 * @param diagnostics hints about the query, such as unknown terms
 */
record DiscoveryReport(List<Found> matches, DegradedReason degradedReason, List<String> diagnostics) {

    static final DiscoveryReport NOTHING = new DiscoveryReport(List.of(), DegradedReason.NONE, List.of());

    DiscoveryReport {
        matches = List.copyOf(matches);
        diagnostics = List.copyOf(diagnostics);
    }

    /** A matching tag, the reason for the match, and the instances that advertise it. */
    record Found(Match match, List<Instance> instances) {

        Found {
            instances = List.copyOf(instances);
        }

        /** An exact match of a name or tag. */
        static Found exactly(String tag, List<Instance> instances) {
            return new Found(new Match(tag, Degree.EXACT, 0, List.of()), instances);
        }
    }

    /** Appends the other result to this one. */
    DiscoveryReport and(DiscoveryReport other) {
        List<Found> both = new ArrayList<>(matches);
        both.addAll(other.matches);
        List<String> warnings = new ArrayList<>(diagnostics);
        warnings.addAll(other.diagnostics);
        return new DiscoveryReport(both, degradedReason.worst(other.degradedReason), warnings);
    }

    int exitCode() {
        return matches.isEmpty() ? ExitCode.NOTHING_FOUND : ExitCode.DONE;
    }

    JsonObject json() {
        JsonArray found = new JsonArray();
        for (Found each : matches) {
            JsonArray instances = new JsonArray();
            each.instances().forEach(instance -> instances.add(JsonOutput.of(instance)));
            JsonObject entry = new JsonObject();
            entry.addProperty("tag", each.match().tag());
            entry.addProperty("degree", each.match().degree().name());
            entry.addProperty("distance", each.match().distance());
            entry.add(
                    "explanation",
                    JsonOutput.strings(each.match().explanation().stream()
                            .map(DiscoveryReport::axiom)
                            .toList()));
            if (!each.match().derivedSteps().isEmpty()) {
                entry.add("derived", JsonOutput.strings(each.match().derivedSteps()));
            }
            entry.add("instances", instances);
            found.add(entry);
        }
        JsonObject document = new JsonObject();
        document.add("matches", found);
        document.addProperty("degraded", degradedReason.isDegraded());
        if (degradedReason.isDegraded()) {
            document.addProperty("degradedReason", degradedReason.name());
        }
        document.add("diagnostics", JsonOutput.strings(diagnostics));
        return document;
    }

    /** Prints the matches to standard output and the warnings to standard error. */
    void print(Environment environment, TermExpander terms) {
        printMatches(environment, terms);
        printWarnings(environment, terms);
        if (matches.isEmpty()) {
            environment.printStatus("nothing found");
        }
    }

    /** Prints the warnings to standard error. */
    void printWarnings(Environment environment, TermExpander terms) {
        warnIfDegraded(environment, degradedReason);
        diagnostics.forEach(text -> environment.printStatus(terms.abbreviate(text)));
    }

    static void warnIfDegraded(Environment environment, DegradedReason reason) {
        if (reason == DegradedReason.INCOMPLETE) {
            environment.printStatus("the result may be incomplete: some nodes did not respond or are not up to date");
        } else if (reason == DegradedReason.EXPIRY_PAUSED) {
            environment.printStatus("the result may include dead instances: self-preservation has paused lease expiry");
        }
    }

    /** Prints the matches only. */
    void printMatches(Environment environment, TermExpander terms) {
        for (Found each : matches) {
            print(each, environment.out(), terms);
        }
    }

    private static String axiom(String step) {
        return step.endsWith(Match.DERIVED) ? step.substring(0, step.length() - Match.DERIVED.length()) : step;
    }

    private static void print(Found found, Output out, TermExpander terms) {
        Match match = found.match();
        String tag = match.tag();
        out.line(terms.abbreviate(tag.startsWith("<") || tag.indexOf(':') < 0 ? tag : "<" + tag + ">"));
        out.line("  " + match.degree()
                + (match.distance() == 0
                        ? ""
                        : match.distance() == 1 ? ", 1 step" : ", " + match.distance() + " steps"));
        for (String step : match.explanation()) {
            out.line("  because " + terms.abbreviate(axiom(step))
                    + (step.endsWith(Match.DERIVED) ? " (derived by the reasoner)" : ""));
        }
        List<List<String>> rows = new ArrayList<>();
        for (Instance instance : found.instances()) {
            rows.add(List.of(
                    "  at " + instance.address(),
                    instance.id().value(),
                    instance.locality().zone().map(zone -> "zone " + zone).orElse("")));
        }
        Table.print(out, rows);
    }
}
