// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Output;
import io.tagbahn.cli.console.Table;
import io.tagbahn.cli.terms.TermExpander;
import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.SelectorTrial;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Degree;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Match;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.semantics.internal.matching.Reasons;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The result of a discovery, as text or JSON.
 *
 * @param diagnostics hints about the query, such as unknown terms
 */
record DiscoveryReport(List<Found> matches, DegradedReason degradedReason, List<String> diagnostics)
        implements LookupReport {

    /** The literals that Turtle writes without quotes. */
    private static final Pattern BARE =
            Pattern.compile("\"[\\w.+-]+\"\\^\\^<http://www.w3.org/2001/XMLSchema#(?:integer|decimal|double|boolean)>");

    static final DiscoveryReport NOTHING = new DiscoveryReport(List.of(), DegradedReason.NONE, List.of());

    DiscoveryReport {
        matches = List.copyOf(matches);
        diagnostics = List.copyOf(diagnostics);
    }

    /** A matching tag, the reason for the match, the instances that advertise it, and a selector's row. */
    record Found(Match match, List<Instance> instances, ProviderRow row) {

        Found {
            instances = List.copyOf(instances);
        }

        Found with(List<Instance> others) {
            return new Found(match, others, row);
        }

        /** An exact match of a name or tag. */
        static Found exactly(String tag, List<Instance> instances) {
            return exactly(tag, instances, ProviderRow.NONE);
        }

        static Found exactly(String tag, List<Instance> instances, ProviderRow row) {
            return new Found(new Match(tag, Degree.EXACT, 0, List.of()), instances, row);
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

    boolean canTakeCalls() {
        return matches.stream().flatMap(found -> found.instances().stream()).anyMatch(Instance::canTakeCalls);
    }

    @Override
    public int count() {
        return shown().size();
    }

    /**
     * Returns the matches for people to read, with each instance under its best match only. An instance is repeated under
     * a tag that was asked for exactly, and under a match whose explanation was asked for.
     */
    private List<Found> shown() {
        Set<Instance> seen = new HashSet<>();
        List<Found> shown = new ArrayList<>();
        for (Found each : matches) {
            List<Instance> fresh = each.instances().stream()
                    .filter(instance -> !seen.contains(instance))
                    .toList();
            seen.addAll(fresh);
            if (isIdentical(each.match())
                    || !each.match().explanation().isEmpty()
                    || each.instances().isEmpty()) {
                shown.add(each);
            } else if (!fresh.isEmpty()) {
                shown.add(each.with(fresh));
            }
        }
        return shown;
    }

    private static boolean isIdentical(Match match) {
        return match.degree() == Degree.EXACT && match.distance() == 0;
    }

    @Override
    public JsonObject json() {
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
            if (!each.row().terms().isEmpty()) {
                JsonObject row = new JsonObject();
                each.row().texts().forEach(row::addProperty);
                entry.add("row", row);
            }
            entry.add("instances", instances);
            found.add(entry);
        }
        JsonObject document = new JsonObject();
        document.add("matches", found);
        addWarnings(document, degradedReason, diagnostics);
        return document;
    }

    static void addWarnings(JsonObject document, DegradedReason degradedReason, List<String> diagnostics) {
        document.addProperty("degraded", degradedReason.isDegraded());
        if (degradedReason.isDegraded()) {
            document.addProperty("degradedReason", degradedReason.name());
        }
        document.add("diagnostics", JsonOutput.strings(diagnostics));
    }

    @Override
    public void printWarnings(Environment environment, TermExpander terms) {
        warnIfDegraded(environment, degradedReason);
        diagnostics.forEach(text -> environment.printStatus(terms.abbreviate(text)));
    }

    static void warnIfDegraded(Environment environment, DegradedReason reason) {
        if (reason == DegradedReason.INCOMPLETE) {
            environment.printStatus(
                    "the result may be incomplete: the registry has just restarted, or some nodes are unreachable"
                            + " or are not up to date");
        } else if (reason == DegradedReason.EXPIRY_PAUSED) {
            environment.printStatus("the result may include dead instances: self-preservation has paused lease expiry,"
                    + " restored leases await a heartbeat, or an importer has lost contact with its source");
        }
        if (reason != DegradedReason.NONE) {
            environment.printHint("the nodes' logs and the metric tagbahn_degraded name the cause, if it lasts");
        }
    }

    @Override
    public void printMatches(Environment environment, TermExpander terms, Namespace requested) {
        for (Found each : shown()) {
            print(each, environment.out(), terms, requested);
        }
    }

    private static String axiom(String step) {
        return step.endsWith(Match.DERIVED) ? step.substring(0, step.length() - Match.DERIVED.length()) : step;
    }

    static String shown(String tag, TermExpander terms) {
        return terms.abbreviate(
                tag.startsWith("<") || tag.indexOf(':') < 0 ? DescriptionText.withOriginalNames(tag) : "<" + tag + ">");
    }

    /** Strings keep their quotes and escapes, so that a value cannot pass for another line. */
    private static String shown(Term term, TermExpander terms) {
        return switch (term) {
            case Iri iri -> shown(iri.value(), terms);
            case Literal literal ->
                BARE.matcher(literal.ntriples()).matches() ? literal.lexical() : terms.abbreviate(literal.ntriples());
        };
    }

    /** Says how a tag relates to a term, in the console's words. */
    static String relation(Degree degree) {
        return switch (degree) {
            case EXACT -> "same";
            case SPECIALISES -> "narrower";
            case GENERALISES -> "broader";
            case OVERLAP -> "overlapping";
        };
    }

    /** Returns the text to append to an instance whose weight is not the default. */
    static String weightNote(Instance instance) {
        return instance.weight() == Instance.WEIGHT_DEFAULT ? "" : "  weight " + instance.weight();
    }

    static String steps(int distance) {
        return distance == 0 ? "" : distance == 1 ? ", 1 step" : ", " + distance + " steps";
    }

    private static void print(Found found, Output out, TermExpander terms, Namespace requested) {
        Match match = found.match();
        out.line(shown(match.tag(), terms)
                + (isIdentical(match) ? "" : " (" + relation(match.degree()) + steps(match.distance()) + ")"));
        found.row().terms().forEach((variable, term) -> {
            if (!variable.equals("provider")) { // the tag shows it
                out.line("  ?" + variable + " = " + shown(term, terms));
            }
        });
        List<List<String>> rows = new ArrayList<>();
        for (Instance instance : found.instances()) {
            boolean isRegistered = !instance.host().toString().equals(SelectorTrial.UNREGISTERED);
            rows.add(List.of(
                    "  " + (isRegistered ? instance.address() : "(not registered)"),
                    instance.id().value(),
                    (instance.locality().zone().map(zone -> "zone " + zone).orElse("") + weightNote(instance)).strip(),
                    instance.namespace().equals(requested) ? "" : "namespace " + instance.namespace()));
        }
        Table.print(out, rows);
        Reasons.of(match.explanation(), terms::abbreviate).forEach(reason -> out.line("  because " + reason));
    }
}
