// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.Table;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryOntologies;
import io.tagbahn.model.ConceptInfo;
import io.tagbahn.model.ConceptPage;
import io.tagbahn.model.ConceptQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.internal.closure.Concepts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tagbahn concepts}. */
@Command(
        name = "concepts",
        description = {
            "Search concepts by name, label or synonym.",
            "",
            "Without TEXT, print the tree of the concepts that have instances. The former names of renamed concepts "
                    + "follow, with the services of the namespace that are still registered under them."
        },
        footer = {
            "",
            "Exits with 1 if nothing is found.",
            "",
            "Examples:",
            "  tagbahn concepts",
            "  tagbahn concepts pay"
        })
public final class ConceptsCommand implements Callable<Integer> {

    private static final int RELATIVES_SHOWN_MAX = 5;

    /** Deeper levels of the tree are not indented further. */
    private static final int INDENT_MAX = 30;

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private JsonOption json = new JsonOption();

    @Parameters(
            arity = "0..1",
            paramLabel = "[TEXT]",
            description = "Find concepts that contain this text, ignoring case.")
    private String text = "";

    @Option(names = "--all", description = "Include concepts without instances in the tree.")
    private boolean all;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "List at most this many. Default: 100 for a search, 10000 for the tree.")
    private @Nullable Integer limit;

    public ConceptsCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        ConceptQuery query = query();
        ConceptPage page;
        try (RegistryClient client = registry.connect(environment, namespace.value(environment))) {
            RegistryOntologies ontologies = client.ontologies();
            page = registry.timeout()
                    .map(ontologies::withTimeout)
                    .orElse(ontologies)
                    .concepts(query);
        }
        if (json.isEnabled()) {
            environment.out().json(json(page));
        } else if (page.concepts().isEmpty()) {
            environment.printStatus(
                    text.isBlank() && !all ? "no concept has instances; --all lists the others" : "nothing found");
        } else {
            Table.print(environment.out(), text.isBlank() ? tree(page.concepts()) : table(page.concepts()));
            printFormerNames(page.concepts());
        }
        if (page.total() > page.concepts().size()) {
            environment.printStatus(
                    "listed " + page.concepts().size() + " of " + page.total() + " concepts; see --limit");
        }
        DiscoveryReport.warnIfDegraded(environment, page.degradedReason());
        return page.concepts().isEmpty() ? ExitCode.NOTHING_FOUND : ExitCode.DONE;
    }

    private ConceptQuery query() {
        int usual = text.isBlank() ? ConceptQuery.LIMIT_MAX : ConceptQuery.LIMIT_DEFAULT;
        try {
            ConceptQuery query = ConceptQuery.matching(text).limitedTo(limit == null ? usual : limit);
            return text.isBlank() && !all ? query.onlyOffered() : query;
        } catch (InvalidArgument e) {
            throw e.at(e.field().equals("limit") ? "--limit" : "TEXT");
        }
    }

    private static List<List<String>> table(List<ConceptInfo> concepts) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("CONCEPT", "INSTANCES", "PARENTS", "CHILDREN", "LABEL"));
        for (ConceptInfo concept : concepts) {
            rows.add(List.of(
                    concept.name(),
                    instances(concept),
                    names(concept.parents(), concept.parents().size()),
                    names(concept.children(), concept.childCount()),
                    label(concept)));
        }
        return rows;
    }

    private void printFormerNames(List<ConceptInfo> concepts) {
        List<List<String>> rows = new ArrayList<>();
        for (ConceptInfo concept : concepts) {
            for (ConceptInfo.FormerName former : concept.was()) {
                String none = concept.instances().isPresent() ? "no service" : "-";
                rows.add(List.of(
                        Concepts.shortName(former.iri()),
                        concept.name(),
                        former.services().isEmpty() ? none : String.join(", ", former.services())));
            }
        }
        if (!rows.isEmpty()) {
            rows.add(0, List.of("FORMER NAME", "CONCEPT", "STILL USED BY"));
            environment.out().line("");
            Table.print(environment.out(), rows);
            environment.printStatus(
                    "to find the tokens, routes and other namespaces that use a former name, drop it from"
                            + " the taxonomy and run 'tagbahn ontology put FILE --dry-run'");
        }
    }

    private static String names(List<Iri> relatives, int count) {
        String more = count > RELATIVES_SHOWN_MAX ? " and " + (count - RELATIVES_SHOWN_MAX) + " more" : "";
        return count == 0
                ? "-"
                : relatives.stream()
                        .limit(RELATIVES_SHOWN_MAX)
                        .map(Concepts::shortName)
                        .collect(Collectors.joining(", ", "", more));
    }

    private static String instances(ConceptInfo concept) {
        return concept.instances().isPresent()
                ? String.valueOf(concept.instances().getAsInt())
                : "-";
    }

    private static String label(ConceptInfo concept) {
        String label = concept.label()
                .filter(given -> !given.equalsIgnoreCase(concept.name()))
                .orElse("");
        String synonyms = concept.synonyms().isEmpty() ? "" : " (also " + String.join(", ", concept.synonyms()) + ")";
        return (label + synonyms).replaceAll("\\p{Cc}", " ").strip();
    }

    private record Branch(ConceptInfo concept, int depth) {}

    /** A concept with several parents appears under each of them, and its children under the first only. */
    private static List<List<String>> tree(List<ConceptInfo> concepts) {
        Set<Iri> listed = concepts.stream().map(ConceptInfo::iri).collect(Collectors.toSet());
        Map<Iri, List<ConceptInfo>> children = new HashMap<>();
        Deque<Branch> pending = new ArrayDeque<>();
        for (ConceptInfo concept : concepts) {
            concept.parents()
                    .forEach(parent -> children.computeIfAbsent(parent, fresh -> new ArrayList<>())
                            .add(0, concept));
            if (concept.parents().stream().noneMatch(listed::contains)) {
                pending.add(new Branch(concept, 0));
            }
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("CONCEPT", "INSTANCES", "LABEL"));
        while (!pending.isEmpty()) {
            Branch branch = pending.pop();
            ConceptInfo concept = branch.concept();
            rows.add(List.of(
                    "  ".repeat(Math.min(branch.depth(), INDENT_MAX)) + concept.name(),
                    instances(concept),
                    label(concept)));
            Objects.requireNonNullElse(children.remove(concept.iri()), List.<ConceptInfo>of())
                    .forEach(child -> pending.push(new Branch(child, branch.depth() + 1)));
        }
        return rows;
    }

    private static JsonObject json(ConceptInfo.FormerName former) {
        JsonObject document = new JsonObject();
        document.addProperty("iri", former.iri().value());
        document.add("services", JsonOutput.strings(former.services()));
        return document;
    }

    private static JsonObject json(ConceptPage page) {
        JsonArray concepts = new JsonArray();
        for (ConceptInfo concept : page.concepts()) {
            JsonObject each = new JsonObject();
            each.addProperty("iri", concept.iri().value());
            each.addProperty("name", concept.name());
            concept.label().ifPresent(label -> each.addProperty("label", label));
            each.add("synonyms", JsonOutput.strings(concept.synonyms()));
            each.add(
                    "parents",
                    JsonOutput.strings(
                            concept.parents().stream().map(Iri::value).toList()));
            each.add(
                    "children",
                    JsonOutput.strings(
                            concept.children().stream().map(Iri::value).toList()));
            each.addProperty("childCount", concept.childCount());
            concept.instances().ifPresent(count -> each.addProperty("instances", count));
            if (!concept.was().isEmpty()) {
                JsonArray was = new JsonArray();
                concept.was().forEach(former -> was.add(json(former)));
                each.add("was", was);
            }
            concepts.add(each);
        }
        JsonObject document = new JsonObject();
        document.add("concepts", concepts);
        document.addProperty("total", page.total());
        document.addProperty("degraded", page.degraded());
        return document;
    }
}
