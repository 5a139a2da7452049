// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.internal.syntax.Warnings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;

/** Turns the graph of a description into tags. */
public final class DescriptionEncoder {

    /** The base IRI with which a description must be parsed. */
    public static final Iri BASE = SourceTerms.BASE;

    private static final int CANDIDATES_SHOWN_MAX = 10;
    private static final int TERM_CHARS_SHOWN_MAX = 100;

    /** A spelling is held up to three times, with up to two bytes for each character. */
    private static final long BYTES_PER_CHAR = 6;

    /** @param provider its generated IRI */
    public record Encoded(Iri provider, List<Tag> tags, List<String> warnings, SourceStatements source) {}

    private final Set<Statement> facts = new HashSet<>();
    private final Set<Statement> axioms = new HashSet<>();
    private final LongConsumer memory;

    private DescriptionEncoder(Graph graph, LongConsumer memory) {
        this.memory = memory;
        graph.find().mapWith(SourceTerms::statement).forEach(statement -> {
            boolean hasClassExpression = Facts.isType(statement.predicate()) && SourceTerms.isBlank(statement.object());
            (Facts.isFact(statement, SourceTerms::isLocal) && !hasClassExpression ? facts : axioms).add(statement);
        });
        dropPartsOfAxioms();
    }

    /**
     * @param named the provider, if the user has named it
     * @param bases the base IRIs that the document declares
     * @param memory is charged the bytes that the tags take, and may throw to stop the work
     * @throws InvalidArgument if there is no single provider with a type, or a statement does not fit in a tag
     */
    public static Encoded encode(Graph graph, Optional<Node> named, Set<String> bases, LongConsumer memory) {
        DescriptionEncoder encoder = new DescriptionEncoder(graph, memory);
        return encoder.encodeFor(named.map(SourceTerms::resource).orElseGet(() -> encoder.findProvider(bases)));
    }

    /** Removes {@link #BASE} from a parser's message. */
    public static String withoutBase(String message) {
        return SourceTerms.relative(message);
    }

    /** Drops the blank nodes that only axioms lead to, such as the list of an intersection. */
    private void dropPartsOfAxioms() {
        Map<Term, List<Statement>> bySubject = new HashMap<>();
        Map<Term, Integer> uses = new HashMap<>();
        for (Statement fact : facts) {
            bySubject.computeIfAbsent(fact.subject(), key -> new ArrayList<>()).add(fact);
            uses.merge(fact.object(), 1, Integer::sum);
        }
        Deque<Statement> pending = new ArrayDeque<>(axioms);
        while (!pending.isEmpty()) {
            Term object = pending.remove().object();
            if (SourceTerms.isBlank(object) && uses.getOrDefault(object, 0) == 0) {
                for (Statement part : bySubject.getOrDefault(object, List.of())) {
                    facts.remove(part);
                    axioms.add(part);
                    uses.merge(part.object(), -1, Integer::sum);
                    pending.add(part);
                }
                bySubject.remove(object);
            }
        }
    }

    private Iri findProvider(Set<String> bases) {
        Set<Iri> typed = typedSubjects();
        Set<Iri> roots = facts.stream().map(Statement::subject).collect(Collectors.toCollection(HashSet::new));
        // A label does not make a class or an ontology's header a candidate.
        axioms.stream()
                .map(Statement::subject)
                .filter(subject -> !typed.contains(subject))
                .forEach(roots::remove);
        if (roots.contains(BASE)) {
            return BASE;
        }
        for (Statement fact : facts) {
            if (fact.object() instanceof Iri object && !object.equals(fact.subject())) {
                roots.remove(object);
            }
        }
        // Under a base, <> is that base without its fragment. A typed root comes first, so that stored tags stay the
        // same.
        Set<String> documents =
                bases.stream().map(base -> base.split("#", 2)[0]).collect(Collectors.toSet());
        List<Iri> declared = typed.stream()
                .filter(subject -> documents.contains(subject.value()))
                .toList();
        if (declared.size() == 1 && !(roots.size() == 1 && typed.containsAll(roots))) {
            return declared.get(0);
        }
        if (roots.size() != 1) {
            throw new InvalidArgument(
                    "document",
                    "cannot tell which resource is the provider; name it (with --provider on the command line)"
                            + (bases.isEmpty() ? ", or write it as <>" : "")
                            + candidates(roots.isEmpty() ? typed : roots));
        }
        return roots.iterator().next();
    }

    private Set<Iri> typedSubjects() {
        return facts.stream()
                .filter(DescriptionEncoder::namesConcept)
                .map(Statement::subject)
                .collect(Collectors.toSet());
    }

    /** Nobody looks for a type such as {@code owl:NamedIndividual}, and a limited token could not advertise it. */
    private static boolean namesConcept(Statement fact) {
        return fact.predicate().equals(Statement.RDF_TYPE) && !Facts.isStandard(((Iri) fact.object()).value());
    }

    private String candidates(Set<Iri> nodes) {
        if (nodes.isEmpty()) {
            return "; no resource has a type that a caller could ask for";
        }
        Map<Iri, List<Statement>> bySubject = facts.stream().collect(Collectors.groupingBy(Statement::subject));
        return "; the candidates are "
                + nodes.stream()
                        .map(node -> SourceTerms.isBlank(node)
                                ? outline(bySubject.getOrDefault(node, List.of()))
                                : SourceTerms.shown(node))
                        .sorted()
                        .limit(CANDIDATES_SHOWN_MAX)
                        .collect(Collectors.joining(", "))
                + (nodes.size() > CANDIDATES_SHOWN_MAX ? " and " + (nodes.size() - CANDIDATES_SHOWN_MAX) + " more" : "")
                + (nodes.stream().anyMatch(SourceTerms::isBlank)
                        ? "; to name a blank node, first give it an IRI (in JSON-LD, an @id)"
                        : "");
    }

    /** Shows a blank node by a type and one other fact, so that its author can find it. */
    private static String outline(List<Statement> statements) {
        Optional<String> type = statements.stream()
                .filter(DescriptionEncoder::namesConcept)
                .map(fact -> "a " + shown(fact.object()))
                .min(Comparator.naturalOrder());
        Optional<String> other = statements.stream()
                .filter(fact -> !namesConcept(fact))
                .map(fact -> shown(fact.predicate()) + " " + shown(fact.object()))
                .min(Comparator.naturalOrder());
        return Stream.concat(type.stream(), other.stream()).collect(Collectors.joining(" ; ", "[ ", " ]"));
    }

    private static String shown(Term term) {
        String text = term instanceof Iri iri ? SourceTerms.shown(iri) : term.ntriples();
        return Warnings.abbreviated(text, TERM_CHARS_SHOWN_MAX);
    }

    private void requireType(Iri provider) {
        Set<Iri> typed = typedSubjects();
        if (!typed.contains(provider)) {
            String shown = SourceTerms.shown(provider);
            throw new InvalidArgument(
                    "document",
                    facts.stream().anyMatch(fact -> fact.subject().equals(provider))
                            ? "the provider " + shown + " needs a type; add a statement such as: " + shown
                                    + " a :payment"
                            : "states no fact about the provider " + shown + candidates(typed));
        }
    }

    private Encoded encodeFor(Iri provider) {
        requireType(provider);
        Set<Statement> statements = hideOtherTypes(provider);
        Map<Iri, String> nodes = nameNodes(statements, provider);
        Iri generated = generateIri(provider, statements, nodes);
        return new Encoded(
                generated,
                tags(provider, generated, statements, nodes),
                warnings(),
                SourceStatements.of(provider, facts, axioms));
    }

    /**
     * Replaces {@code rdf:type} with {@link Facts#TYPE}, except in the provider's types. That also distinguishes a
     * blank provider from the other blank nodes.
     */
    private Set<Statement> hideOtherTypes(Iri provider) {
        return facts.stream()
                .map(fact -> Facts.isType(fact.predicate()) && !(fact.subject().equals(provider) && namesConcept(fact))
                        ? new Statement(fact.subject(), Facts.TYPE, fact.object())
                        : fact)
                .collect(Collectors.toSet());
    }

    /** Returns the suffix that the provider and each blank node add to the generated IRI. */
    private static Map<Iri, String> nameNodes(Set<Statement> statements, Iri provider) {
        Map<Iri, String> nodes = new HashMap<>();
        for (Iri blank : BlankNodeOrder.of(statements, SourceTerms::isBlank)) {
            nodes.put(blank, OwnedIri.blankNode(nodes.size()));
        }
        nodes.put(provider, "");
        return nodes;
    }

    /** Joins the provider's name, a digest of all statements, and the number of owned tags. */
    private Iri generateIri(Iri provider, Set<Statement> statements, Map<Iri, String> nodes) {
        boolean isNamed = !SourceTerms.isLocal(provider);
        String original = isNamed
                ? provider.value()
                : OwnedIri.unnamed(SourceTerms.isBlank(provider) ? "" : SourceTerms.relative(provider.value()));
        String digest = digest(statements.stream().map(statement -> spell(rename(statement, BASE.value(), nodes))));
        long owned = statements.stream()
                .filter(statement -> isOwned(statement, provider))
                .count();
        return new Iri(OwnedIri.ofProvider(original, digest, (int) owned + (isNamed ? 1 : 0)));
    }

    /** @param spellings the statements, with {@link #BASE} in place of the generated IRI */
    static String digest(Stream<String> spellings) {
        return BlankNodeOrder.digest(spellings.sorted().collect(Collectors.joining("\n")));
    }

    private static boolean isOwned(Statement statement, Iri provider) {
        return statement.subject().equals(provider) || SourceTerms.isLocal(statement.subject());
    }

    private List<Tag> tags(Iri provider, Iri generated, Set<Statement> statements, Map<Iri, String> nodes) {
        Map<String, Tag> tags = new TreeMap<>(Tag.SPELLING_ORDER);
        statements.forEach(statement -> add(rename(statement, generated.value(), nodes), tags));
        if (!SourceTerms.isLocal(provider)) {
            add(new Statement(generated, Facts.SPECIALIZATION_OF, provider), tags);
        }
        return List.copyOf(tags.values());
    }

    private static Statement rename(Statement statement, String description, Map<Iri, String> nodes) {
        UnaryOperator<Iri> rename = iri -> {
            if (nodes.containsKey(iri)) {
                return new Iri(description + nodes.get(iri));
            }
            return SourceTerms.isLocal(iri)
                    ? new Iri(description + OwnedIri.relativeNode(SourceTerms.relative(iri.value())))
                    : iri;
        };
        Term object = statement.object() instanceof Literal literal
                ? new Literal(literal.lexical(), rename.apply(literal.datatype()), literal.language())
                : rename.apply((Iri) statement.object());
        return new Statement(rename.apply(statement.subject()), rename.apply(statement.predicate()), object);
    }

    private String spell(Statement statement) {
        String spelling = statement.spelling();
        memory.accept(BYTES_PER_CHAR * spelling.length());
        return spelling;
    }

    private void add(Statement tag, Map<String, Tag> tags) {
        String spelling = spell(tag);
        try {
            tags.put(spelling, Tag.parse(spelling));
        } catch (InvalidArgument e) {
            throw new InvalidArgument(
                    "document",
                    DescriptionText.withOriginalNames("the statement " + tag.subject() + " " + tag.predicate())
                            + " becomes a tag, which " + e.reason());
        }
    }

    private List<String> warnings() {
        return axioms.isEmpty()
                ? List.of()
                : List.of("axioms are left out " + example(axioms) + "; upload them in an ontology");
    }

    private static String example(Collection<Statement> statements) {
        String first = Collections.min(statements.stream()
                .map(statement ->
                        SourceTerms.shown(statement.subject()) + " " + SourceTerms.shown(statement.predicate()))
                .toList());
        return "(" + statements.size() + " in all, such as " + first + " ...)";
    }
}
