// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Output;
import io.tagbahn.cli.terms.TermExpander;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.TermMatch;
import io.tagbahn.semantics.internal.matching.Reasons;
import java.util.Locale;
import java.util.OptionalDouble;

/** The result of a query over several terms, as text or JSON. */
record QueryReport(QueryResult result) implements LookupReport {

    @Override
    public DegradedReason degradedReason() {
        return result.degradedReason();
    }

    @Override
    public int count() {
        return result.instances().size();
    }

    @Override
    public JsonObject json() {
        JsonArray instances = new JsonArray();
        for (RankedInstance each : result.instances()) {
            JsonArray matches = new JsonArray();
            each.matches().forEach(match -> matches.add(json(match)));
            JsonObject instance = JsonOutput.of(each.instance());
            each.score().ifPresent(score -> instance.addProperty("score", score));
            instance.addProperty("preferred", each.preferred());
            instance.addProperty("substitute", each.substitute());
            instance.add("matches", matches);
            instances.add(instance);
        }
        JsonObject document = new JsonObject();
        document.add("instances", instances);
        document.addProperty("total", result.total());
        DiscoveryReport.addWarnings(document, result.degradedReason(), result.diagnostics());
        return document;
    }

    private static JsonObject json(TermMatch match) {
        JsonObject document = new JsonObject();
        document.addProperty("term", match.term());
        document.addProperty("tag", match.tag());
        document.addProperty("degree", match.degree().name());
        document.addProperty("distance", match.distance());
        document.add("explanation", JsonOutput.strings(match.explanation()));
        match.share().ifPresent(share -> document.addProperty("share", share));
        match.ancestor().ifPresent(ancestor -> document.addProperty("ancestor", ancestor));
        return document;
    }

    @Override
    public void printMatches(Environment environment, TermExpander terms, Namespace requested) {
        Output out = environment.out();
        for (RankedInstance each : result.instances()) {
            Instance instance = each.instance();
            out.line(instance.address() + "  " + instance.id().value()
                    + instance.locality().zone().map(zone -> "  zone " + zone).orElse("")
                    + DiscoveryReport.weightNote(instance)
                    + (instance.namespace().equals(requested) ? "" : "  namespace " + instance.namespace())
                    + labelled("  score ", each.score()) + (each.substitute() ? "  (substitute)" : ""));
            for (TermMatch match : each.matches()) {
                String relation = match.ancestor()
                        .map(ancestor -> "substitute under " + DiscoveryReport.shown(ancestor, terms))
                        .orElse(DiscoveryReport.relation(match.degree()));
                out.line("  " + terms.abbreviate(match.term()) + ": " + DiscoveryReport.shown(match.tag(), terms) + ", "
                        + relation + DiscoveryReport.steps(match.distance()) + labelled(", adds ", match.share()));
                Reasons.of(match.explanation(), terms::abbreviate).forEach(reason -> out.line("    because " + reason));
            }
        }
    }

    private static String labelled(String label, OptionalDouble value) {
        return value.isPresent() ? label + String.format(Locale.ROOT, "%.4f", value.getAsDouble()) : "";
    }

    @Override
    public void printWarnings(Environment environment, TermExpander terms) {
        DiscoveryReport.warnIfDegraded(environment, result.degradedReason());
        result.diagnostics().forEach(text -> environment.printStatus(terms.abbreviate(text)));
        if (result.total() > count()) {
            environment.printStatus("showing the best " + count() + " of " + result.total() + " instances");
        }
    }
}
