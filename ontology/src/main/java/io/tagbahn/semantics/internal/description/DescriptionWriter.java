// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Term;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes the statements of a description as Turtle, with nested blank nodes and lists. Jena's writer would add most of
 * a second to a command that only shows an instance.
 */
final class DescriptionWriter {

    /** Blank nodes below this depth get labels, which bounds the recursion. */
    private static final int NESTING_MAX = 16;

    private static final Iri NIL = new Iri(Facts.RDF + "nil");
    private static final Pattern PREFIX = Pattern.compile("|[A-Za-z][\\w-]*+");
    private static final Pattern LOCAL_NAME = Pattern.compile("\\w[\\w-]*+");
    private static final Map<String, Pattern> UNQUOTED = Map.of(
            Facts.XSD + "integer", Pattern.compile("-?\\d++"),
            Facts.XSD + "decimal", Pattern.compile("-?\\d++\\.\\d++"),
            Facts.XSD + "boolean", Pattern.compile("true|false"));

    private final Map<Term, List<Statement>> unwritten = new LinkedHashMap<>();
    private final Map<Term, Integer> uses = new HashMap<>();
    private final Map<Term, String> labels = new HashMap<>();
    private final Map<String, String> prefixByNamespace = new HashMap<>();
    private final Set<String> declarations = new TreeSet<>();

    private final Optional<String> graph;

    /** @param graph if present, the statements are written as the graph of this name in TriG */
    DescriptionWriter(List<Statement> statements, Map<String, String> prefixes, Optional<String> graph) {
        this.graph = graph;
        Map<String, String> known = new TreeMap<>(Facts.STANDARD_PREFIXES);
        known.putAll(prefixes);
        known.keySet().removeIf(prefix -> !PREFIX.matcher(prefix).matches());
        for (Statement statement : statements) {
            unwritten
                    .computeIfAbsent(statement.subject(), key -> new ArrayList<>())
                    .add(statement);
            uses.merge(statement.object(), 1, Integer::sum);
            if (statement.predicate().equals(Statement.RDF_TYPE)
                    && statement.object() instanceof Iri type
                    && !known.containsValue(namespace(type.value()))) {
                known.putIfAbsent("", namespace(type.value()));
            }
        }
        known.forEach((prefix, namespace) -> prefixByNamespace.putIfAbsent(namespace, prefix));
    }

    String write() {
        List<Term> subjects = new ArrayList<>(unwritten.keySet());
        subjects.sort(Comparator.comparing((Term subject) ->
                        owned(subject).filter(OwnedIri::isProvider).isEmpty())
                .thenComparing(this::isNestable));
        List<String> blocks = new ArrayList<>();
        for (Term subject : subjects) {
            if (unwritten.containsKey(subject)) {
                blocks.add(name(subject) + " " + properties(subject, 1) + " .\n");
            }
        }
        if (graph.isPresent()) {
            return String.join("", declarations) + "<" + graph.get() + "> {\n"
                    + String.join("", blocks).replaceAll("(?md)^(?=.)", "    ") + "}\n";
        }
        if (!declarations.isEmpty()) {
            blocks.add(0, String.join("", declarations));
        }
        return String.join("\n", blocks);
    }

    private String properties(Term subject, int depth) {
        List<Statement> statements = unwritten.getOrDefault(subject, List.of());
        unwritten.remove(subject);
        Map<String, List<String>> objects =
                new TreeMap<>(Comparator.comparing((String predicate) -> !predicate.equals("a"))
                        .thenComparing(Comparator.naturalOrder()));
        for (Statement statement : statements) {
            String predicate = Facts.isType(statement.predicate()) ? "a" : name(statement.predicate());
            objects.computeIfAbsent(predicate, key -> new ArrayList<>()).add(object(statement.object(), depth));
        }
        boolean fitsOneLine = depth > 1 && statements.size() <= 3;
        return objects.entrySet().stream()
                .map(property -> property.getKey() + " "
                        + property.getValue().stream().sorted().collect(Collectors.joining(", ")))
                .collect(Collectors.joining(fitsOneLine ? " ; " : " ;\n" + "    ".repeat(depth)));
    }

    private String object(Term term, int depth) {
        if (depth >= NESTING_MAX || !isNestable(term)) {
            return name(term);
        }
        List<Statement> members = members(term);
        if (members.isEmpty()) {
            return unwritten.containsKey(term) ? "[ " + properties(term, depth + 1) + " ]" : "[]";
        }
        members.forEach(member -> unwritten.remove(member.subject()));
        return members.stream()
                .map(member -> object(member.object(), depth + 1))
                .collect(Collectors.joining(" ", "( ", " )"));
    }

    /**
     * Returns the {@code rdf:first} statements of a well-formed list, or none. A cycle ends at a cell that is used
     * twice.
     */
    private List<Statement> members(Term list) {
        List<Statement> members = new ArrayList<>();
        Term cell = list;
        while (!cell.equals(NIL)) {
            List<Statement> pair = unwritten.getOrDefault(cell, List.of());
            if (!isNestable(cell)
                    || pair.size() != 2
                    || !pair.get(0).predicate().equals(Facts.FIRST)
                    || !pair.get(1).predicate().equals(Facts.REST)) {
                return List.of();
            }
            members.add(pair.get(0));
            cell = pair.get(1).object();
        }
        return Collections.unmodifiableList(members);
    }

    private boolean isNestable(Term term) {
        return uses.getOrDefault(term, 0) == 1 && !labels.containsKey(term) && isBlank(term);
    }

    private static boolean isBlank(Term term) {
        return owned(term).filter(OwnedIri::isBlank).isPresent();
    }

    private static boolean isRelative(OwnedIri node) {
        return !node.isProvider() || OwnedIri.isUnnamed(node.originalProvider());
    }

    private static Optional<OwnedIri> owned(Term term) {
        return term instanceof Iri iri ? OwnedIri.parse(iri.value()) : Optional.empty();
    }

    private String name(Term term) {
        if (term instanceof Literal literal) {
            Pattern unquoted = UNQUOTED.get(literal.datatype().value());
            if (unquoted != null && unquoted.matcher(literal.lexical()).matches()) {
                return literal.lexical();
            }
            String text = literal.ntriples();
            return text.endsWith(">") ? text.substring(0, text.lastIndexOf('<')) + name(literal.datatype()) : text;
        }
        if (isBlank(term)) {
            // All graphs of a document share its labels.
            return labels.computeIfAbsent(
                    term,
                    _ -> "_:b" + labels.size()
                            + graph.map(name ->
                                            "-" + BlankNodeOrder.digest(name).substring(0, 16))
                                    .orElse(""));
        }
        // They also share its base, so a relative IRI would join the resources of different descriptions.
        if (graph.isPresent()
                && owned(term).filter(DescriptionWriter::isRelative).isPresent()) {
            return term.ntriples();
        }
        String original = DescriptionText.original(((Iri) term).value());
        String iri = original.substring(1, original.length() - 1);
        String namespace = namespace(iri);
        String prefix = prefixByNamespace.get(namespace);
        String localName = iri.substring(namespace.length());
        if (prefix == null || !LOCAL_NAME.matcher(localName).matches()) {
            return original;
        }
        declarations.add("@prefix " + prefix + ": <" + namespace + "> .\n");
        return prefix + ":" + localName;
    }

    private static String namespace(String iri) {
        return iri.substring(
                0, Math.max(iri.lastIndexOf('#'), Math.max(iri.lastIndexOf('/'), iri.lastIndexOf(':'))) + 1);
    }
}
