// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import io.tagbahn.semantics.internal.axioms.AxiomKind;
import io.tagbahn.semantics.internal.axioms.TermSuggester;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.syntax.Warnings;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;

/** Finds triples that do not do what their author meant: misspelt standard terms, and axioms that are dropped. */
public final class VocabularyLint {

    /** Maximum distinct suspicious terms and triples that are remembered, to report the first in sorted order. */
    private static final int SUSPECTS_MAX = 1_000;

    private record Standard(String prefix, String namespace, Set<String> terms) {

        Standard(String prefix, String namespace, String terms) {
            this(prefix, namespace, Set.of(terms.strip().split("\\s+")));
        }
    }

    private static final List<Standard> STANDARDS = List.of(
            new Standard("rdf", Vocabulary.RDF, """
                    Alt Bag CompoundLiteral HTML JSON List PlainLiteral Property Seq Statement XMLLiteral
                    dirLangString direction first langRange langString language nil object predicate reifies rest
                    subject type value"""),
            new Standard("rdfs", Vocabulary.RDFS, """
                    Class Container ContainerMembershipProperty Datatype Literal Proposition Resource comment domain
                    isDefinedBy label member range seeAlso subClassOf subPropertyOf"""),
            new Standard("owl", Vocabulary.OWL, """
                    AllDifferent AllDisjointClasses AllDisjointProperties Annotation AnnotationProperty
                    AsymmetricProperty Axiom Class DataRange DatatypeProperty DeprecatedClass DeprecatedProperty
                    FunctionalProperty InverseFunctionalProperty IrreflexiveProperty NamedIndividual
                    NegativePropertyAssertion Nothing ObjectProperty Ontology OntologyProperty ReflexiveProperty
                    Restriction SymmetricProperty Thing TransitiveProperty allValuesFrom annotatedProperty
                    annotatedSource annotatedTarget assertionProperty backwardCompatibleWith bottomDataProperty
                    bottomObjectProperty cardinality complementOf datatypeComplementOf deprecated differentFrom
                    disjointUnionOf disjointWith distinctMembers equivalentClass equivalentProperty hasKey hasSelf
                    hasValue imports incompatibleWith intersectionOf inverseOf maxCardinality maxQualifiedCardinality
                    members minCardinality minQualifiedCardinality onClass onDataRange onDatatype onProperties
                    onProperty oneOf priorVersion propertyChainAxiom propertyDisjointWith qualifiedCardinality rational
                    real sameAs someValuesFrom sourceIndividual targetIndividual targetValue topDataProperty
                    topObjectProperty unionOf versionIRI versionInfo withRestrictions"""),
            new Standard("skos", Vocabulary.SKOS, """
                    Collection Concept ConceptScheme OrderedCollection altLabel broadMatch broader broaderTransitive
                    changeNote closeMatch definition editorialNote exactMatch example hasTopConcept hiddenLabel
                    historyNote inScheme mappingRelation member memberList narrowMatch narrower narrowerTransitive
                    notation note prefLabel related relatedMatch scopeNote semanticRelation topConceptOf"""));

    private static final Set<String> TERMS = STANDARDS.stream()
            .flatMap(standard -> standard.terms().stream().map(term -> standard.namespace() + term))
            .collect(Collectors.toUnmodifiableSet());

    private static final TermSuggester SUGGESTER = new TermSuggester(TERMS);

    /** A standard namespace, also with https, without www or without its '#', or its prefix left unexpanded. */
    private static final Pattern STANDARD_LOOKING = Pattern.compile("(?i)(?:https?://(?:www\\.)?w3\\.org/"
            + "(?:1999/02/22-rdf-syntax-ns|2000/01/rdf-schema|2002/07/owl|2004/02/skos/core)[#/]?+|(?:rdfs?|owl|skos):)"
            + "([a-z]++)");

    private static final Set<String> AXIOM_PREDICATES =
            Arrays.stream(AxiomKind.values()).map(AxiomKind::predicate).collect(Collectors.toUnmodifiableSet());

    private static final Set<String> AXIOM_NAMES = AXIOM_PREDICATES.stream()
            .filter(predicate -> !predicate.startsWith(Vocabulary.RDF))
            .map(predicate -> localName(predicate).toLowerCase(Locale.ROOT))
            .collect(Collectors.toUnmodifiableSet());

    private static final String FIRST = Vocabulary.RDF + "first";
    private static final String REST = Vocabulary.RDF + "rest";

    private final Graph graph;
    private final Set<String> seen = new HashSet<>();
    private final Set<String> misspelt = new TreeSet<>();
    private final Set<String> dropped = new TreeSet<>();
    private final Set<String> illTyped = new TreeSet<>();
    private boolean hasLocalPath;

    private VocabularyLint(Graph graph) {
        this.graph = graph;
    }

    public static List<String> of(Graph graph) {
        VocabularyLint lint = new VocabularyLint(graph);
        graph.find().forEach(lint::check);
        Warnings warnings = new Warnings();
        lint.misspelt.forEach(warning -> warnings.add("misspelt terms", warning));
        lint.dropped.forEach(warning -> warnings.add("ignored axioms", warning));
        lint.illTyped.forEach(warning -> warnings.add("invalid literals", warning));
        if (lint.hasLocalPath) {
            warnings.add(
                    "local paths",
                    "some terms have file: IRIs, which differ from machine to machine; declare a base or a namespace");
        }
        return warnings.list();
    }

    /** Returns whether triples with this predicate can be part of an axiom. */
    static boolean isUsedForMatching(Node predicate) {
        String iri = predicate.isURI() ? predicate.getURI() : "";
        return AXIOM_PREDICATES.contains(iri) || iri.equals(FIRST) || iri.equals(REST);
    }

    /** Returns whether a word is the local name of an axiom's predicate, such as {@code subClassOf}. */
    static boolean isAxiomName(String word) {
        return AXIOM_NAMES.contains(word.toLowerCase(Locale.ROOT));
    }

    private void check(Triple triple) {
        Node object = triple.getObject();
        String predicate = triple.getPredicate().getURI();
        boolean isAxiom = AXIOM_PREDICATES.contains(predicate);
        checkTerm(triple.getPredicate());
        hasLocalPath |= isAxiom
                && triple.getSubject().isURI()
                && triple.getSubject().getURI().startsWith("file:");
        if (isAxiom && object.isURI()) {
            checkTerm(object);
        }
        if (object.isLiteral() && isAxiom) {
            drop(
                    triple,
                    "its object is a literal, not an IRI; write it without quotes (in JSON-LD, as {\"@id\": ...})");
        } else if (isIllTyped(object)) {
            note(illTyped, term(object) + " is not a valid <" + object.getLiteralDatatypeURI() + ">");
        } else if (isListAxiom(predicate) && !isList(object)) {
            drop(triple, "its object is not a list; write the members in parentheses (in JSON-LD, as an @list)");
        }
    }

    private static boolean isIllTyped(Node node) {
        return node.isLiteral()
                && node.getLiteralDatatypeURI().startsWith(Vocabulary.XSD)
                && !node.getLiteral().isWellFormed();
    }

    private static boolean isListAxiom(String predicate) {
        return predicate.equals(AxiomKind.INTERSECTION_OF.predicate())
                || predicate.equals(AxiomKind.UNION_OF.predicate());
    }

    private boolean isList(Node node) {
        return node.hasURI(Vocabulary.RDF + "nil") || graph.contains(node, Vocabulary.node(FIRST), Node.ANY);
    }

    private void drop(Triple triple, String why) {
        note(
                dropped,
                "ignored the axiom " + term(triple.getSubject()) + " "
                        + prefixed(triple.getPredicate().getURI()) + " " + term(triple.getObject()) + ": " + why);
    }

    private void checkTerm(Node node) {
        String iri = node.getURI();
        if (TERMS.contains(iri) || seen.size() == SUSPECTS_MAX) {
            return;
        }
        Matcher looksStandard = STANDARD_LOOKING.matcher(iri);
        if (!looksStandard.matches() || !seen.add(iri)) {
            return;
        }
        Optional<String> meant = STANDARDS.stream()
                .flatMap(standard -> SUGGESTER.nearest(standard.namespace() + looksStandard.group(1)).stream())
                .findFirst();
        String problem = STANDARDS.stream()
                .filter(standard -> iri.startsWith(standard.namespace()))
                .map(standard -> standard.prefix() + " has no term " + looksStandard.group(1) + ", so it has no effect"
                        + meant.map(term -> "; did you mean " + prefixed(term) + "?")
                                .orElse(""))
                .findFirst()
                .orElse(term(node) + " is not a standard term, so it has no effect; check the declaration of its prefix"
                        + meant.map(term -> ": did you mean <" + term + ">?").orElse(""));
        note(misspelt, problem);
    }

    private static void note(Set<String> warnings, String warning) {
        if (warnings.size() < SUSPECTS_MAX) {
            warnings.add(warning);
        }
    }

    private static String term(Node node) {
        if (node.isLiteral()) {
            return Warnings.quoted(node.getLiteralLexicalForm());
        }
        return node.isURI() ? "<" + Warnings.shown(node.getURI()) + ">" : "[...]";
    }

    private static String prefixed(String term) {
        return STANDARDS.stream()
                .filter(standard -> term.startsWith(standard.namespace()))
                .map(standard -> standard.prefix() + ":" + localName(term))
                .findFirst()
                .orElseThrow();
    }

    private static String localName(String term) {
        return term.substring(term.indexOf('#') + 1);
    }
}
