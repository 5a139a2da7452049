// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.AxiomKind;
import io.tagbahn.semantics.internal.axioms.ConceptNotes;
import io.tagbahn.semantics.internal.axioms.MutualSubclasses;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.axioms.StatedAxioms;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.ClosureCost;
import io.tagbahn.semantics.internal.closure.ConceptTable;
import io.tagbahn.semantics.internal.shapes.StatedShapes;
import io.tagbahn.semantics.internal.syntax.ParseMeter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.vocabulary.OWL;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;
import org.jspecify.annotations.Nullable;

/** A parsed ontology document and the IRI under which it was uploaded. Immutable. */
public final class Ontology {

    private static final Set<Node> CONCEPT_TYPES =
            Set.of(OWL.Class.asNode(), RDFS.Class.asNode(), Vocabulary.node(Vocabulary.SKOS + "Concept"));
    private static final Set<Node> PROPERTY_TYPES = Set.of(
            RDF.Property.asNode(),
            OWL.ObjectProperty.asNode(),
            OWL.DatatypeProperty.asNode(),
            OWL.AnnotationProperty.asNode(),
            OWL.SymmetricProperty.asNode(),
            OWL.TransitiveProperty.asNode(),
            OWL.FunctionalProperty.asNode(),
            OWL.InverseFunctionalProperty.asNode());

    private static final Set<AxiomKind> PROPERTY_AXIOMS =
            Set.of(AxiomKind.SUB_PROPERTY_OF, AxiomKind.EQUIVALENT_PROPERTY, AxiomKind.INVERSE_OF);
    private static final Set<AxiomKind> CONCEPT_AXIOMS = Set.of(
            AxiomKind.SUB_CLASS_OF,
            AxiomKind.EQUIVALENT_CLASS,
            AxiomKind.INTERSECTION_OF,
            AxiomKind.UNION_OF,
            AxiomKind.BROADER,
            AxiomKind.NARROWER);

    /** An entry in a hash set with its string, without the characters. */
    private static final long ENTRY_BYTES = 80;

    private final Iri iri;
    private final String contentHash;
    private final int documentBytes;
    private final boolean isTaxonomy;
    private final @Nullable Graph graph;
    private final boolean ownsAllTerms;
    private final int triples;
    private final long closureBytes;
    private final long condensedBytes;
    private final StatedAxioms stated;
    private final StatedShapes shapes;
    private final ConceptNotes notes;
    private final Set<String> informalNamespaces;
    private final int concepts;
    private final int properties;
    private final List<String> imports;
    private final List<String> names;
    private final List<String> warnings;

    /** Built on first use, and shared by the closures of this document. {@link #closureBytes} includes it. */
    private volatile @Nullable List<ConceptTable.Entry> conceptEntries;

    /** @hidden */
    @Internal
    public Ontology(
            Iri iri,
            String contentHash,
            int documentBytes,
            boolean isTaxonomy,
            Graph graph,
            Map<String, String> prefixes,
            List<String> parserWarnings,
            ParseMeter meter) {
        this.iri = iri;
        this.contentHash = contentHash;
        this.documentBytes = documentBytes;
        this.isTaxonomy = isTaxonomy;
        this.graph = graph;
        this.ownsAllTerms = false;
        this.triples = graph.size();
        this.stated = StatedAxioms.of(isTaxonomy ? MutualSubclasses.hiddenIn(graph) : graph, meter);
        this.shapes = StatedShapes.of(graph, meter);
        this.notes = ConceptNotes.of(graph, prefixes, usedConcepts(graph, meter), meter);
        meter.require(ENTRY_BYTES * (stated.subjects().size() + notes.concepts().size()));
        this.informalNamespaces =
                CONCEPT_TYPES.stream().anyMatch(type -> !named(graph, type).isEmpty())
                        ? Set.of()
                        : charged(stated.subjects().stream().map(Vocabulary::namespace), meter);
        this.concepts = count(graph, CONCEPT_TYPES, CONCEPT_AXIOMS);
        this.properties = count(graph, PROPERTY_TYPES, PROPERTY_AXIOMS);
        this.imports = charged(
                        graph.stream(Node.ANY, OWL.imports.asNode(), Node.ANY)
                                .map(triple -> triple.getObject().toString()),
                        meter)
                .stream()
                .sorted()
                .toList();
        this.names = named(graph, OWL.Ontology.asNode());
        List<String> all = new ArrayList<>(parserWarnings);
        for (String imported : imports) {
            meter.charge(2 * (ENTRY_BYTES + imported.length()));
            all.add("imports <" + imported
                    + ">, which is not followed: upload it as a separate document under that IRI");
        }
        this.warnings = List.copyOf(all);
        this.closureBytes = ClosureCost.bytes(stated, notes, meter) + 2 * shapes.bytes();
        this.condensedBytes = ClosureCost.sourceBytes(stated, notes) + shapes.bytes();
    }

    /** Counts the terms that have one of the types, and the document's own untyped terms in axioms of these kinds. */
    private int count(Graph source, Set<Node> types, Set<AxiomKind> kinds) {
        Set<String> terms = new HashSet<>();
        types.forEach(type -> terms.addAll(named(source, type)));
        stated.axioms().stream()
                .filter(axiom -> kinds.contains(axiom.kind()))
                .flatMap(axiom -> Stream.of(axiom.subject(), axiom.object()))
                .filter(term -> (stated.subjects().contains(term) || introduces(term)) && !Vocabulary.isReserved(term))
                .filter(term -> !source.contains(Vocabulary.node(term), RDF.type.asNode(), Node.ANY))
                .forEach(terms::add);
        terms.removeIf(term -> PlainNames.isTerm(term)
                || !notes.deprecated().getOrDefault(term, List.of()).isEmpty());
        return terms.size();
    }

    private Set<String> usedConcepts(Graph source, ParseMeter meter) {
        Stream<String> declared = CONCEPT_TYPES.stream().flatMap(type -> named(source, type).stream());
        Stream<String> used = stated.axioms().stream()
                .flatMap(axiom -> CONCEPT_AXIOMS.contains(axiom.kind())
                        ? Stream.of(axiom.subject(), axiom.object())
                        : Stream.of(axiom.object()).filter(object -> PlainNames.isTerm(axiom.subject())));
        return charged(
                Stream.concat(used, declared)
                        .filter(term ->
                                !Axiom.isBlank(term) && !Vocabulary.isReserved(term) && !PlainNames.isTerm(term)),
                meter);
    }

    private static Set<String> charged(Stream<String> terms, ParseMeter meter) {
        Set<String> distinct = new HashSet<>();
        terms.forEach(term -> meter.charge(distinct.add(term) ? ENTRY_BYTES + term.length() : 0));
        return distinct;
    }

    private Ontology(Ontology of, @Nullable Graph graph, boolean ownsAllTerms) {
        this.iri = of.iri;
        this.contentHash = of.contentHash;
        this.documentBytes = of.documentBytes;
        this.isTaxonomy = of.isTaxonomy;
        this.graph = graph;
        this.ownsAllTerms = ownsAllTerms;
        this.triples = of.triples;
        this.closureBytes = of.closureBytes;
        this.condensedBytes = of.condensedBytes;
        this.stated = of.stated;
        this.shapes = of.shapes;
        this.notes = of.notes;
        this.informalNamespaces = of.informalNamespaces;
        this.concepts = of.concepts;
        this.properties = of.properties;
        this.imports = of.imports;
        this.names = of.names;
        this.warnings = of.warnings;
    }

    /**
     * Returns the document's entries for a concept table. No lock is needed, because all threads build equal lists.
     *
     * @hidden
     */
    @Internal
    public List<ConceptTable.Entry> conceptEntries() {
        List<ConceptTable.Entry> known = conceptEntries;
        if (known == null) {
            known = ConceptTable.entriesOf(this);
            conceptEntries = known;
        }
        return known;
    }

    /** Returns a copy without the triples. It has everything that a closure needs, in a fraction of the memory. */
    public Ontology condensed() {
        return new Ontology(this, null, ownsAllTerms);
    }

    /**
     * Returns a copy whose axioms are within every scope. It suits a schema that the program itself supplies.
     *
     * @hidden
     */
    @Internal
    public Ontology owningAllTerms() {
        return new Ontology(this, graph, true);
    }

    /** Returns the IRI under which the document was uploaded, which is also its base IRI. */
    public Iri iri() {
        return iri;
    }

    /** Returns the SHA-256 of the document's bytes, in hex. */
    public String contentHash() {
        return contentHash;
    }

    /** Returns the size of the document in the form that a registry stores. */
    public int documentBytes() {
        return documentBytes;
    }

    public int triples() {
        return triples;
    }

    /** Returns the number of classes and SKOS concepts that the document defines, with or without a declaration. */
    public int concepts() {
        return concepts;
    }

    /** Returns the number of properties that the document defines, with or without a declaration. */
    public int properties() {
        return properties;
    }

    /** Returns the document's {@code owl:imports}. They are never fetched. */
    public List<String> imports() {
        return imports;
    }

    /** Returns the IRIs that the document declares as {@code owl:Ontology}. */
    public List<String> names() {
        return names;
    }

    /** Returns human-readable warnings about likely mistakes, and notes about imports. */
    public List<String> warnings() {
        return warnings;
    }

    /** Returns an upper estimate of the memory that this ontology adds to a {@link Closure} while that is compiled. */
    public long closureBytes() {
        return closureBytes;
    }

    /**
     * Returns an estimate of the memory that the {@linkplain #condensed condensed} ontology takes.
     *
     * @hidden
     */
    @Internal
    public long condensedBytes() {
        return condensedBytes;
    }

    /**
     * Returns whether the document defines a term without declaring it. A document that declares no class defines the
     * terms of its own namespaces just by using them.
     *
     * @hidden
     */
    @Internal
    public boolean introduces(String term) {
        return informalNamespaces.contains(Vocabulary.namespace(term));
    }

    /** Returns whether the document declares a prefix for the namespace of its own IRI. */
    public boolean hasPrefix(String prefix) {
        String namespace = notes.prefixes().get(prefix);
        return namespace != null
                && Stream.of("", "#", "/").anyMatch(separator -> namespace.equals(iri.value() + separator));
    }

    /**
     * Returns whether a term is in the namespace of the document's IRI.
     *
     * @hidden
     */
    @Internal
    public boolean owns(String term) {
        if (ownsAllTerms) {
            return true;
        }
        String base = iri.value();
        if (base.endsWith("#")) {
            base = base.substring(0, base.length() - 1);
        }
        if (!term.startsWith(base)) {
            return false;
        }
        return term.length() == base.length() || base.endsWith("/") || "#/".indexOf(term.charAt(base.length())) >= 0;
    }

    /**
     * Returns whether the document was compiled from YAML, so that its equivalences stand for {@link MutualSubclasses}.
     *
     * @hidden
     */
    @Internal
    public boolean isTaxonomy() {
        return isTaxonomy;
    }

    /** @hidden */
    @Internal
    public ConceptNotes notes() {
        return notes;
    }

    /** @hidden */
    @Internal
    public StatedAxioms stated() {
        return stated;
    }

    /** @hidden */
    @Internal
    public StatedShapes shapes() {
        return shapes;
    }

    /**
     * Returns all triples. The graph must not be modified.
     *
     * @throws IllegalStateException if this ontology is {@linkplain #condensed condensed}
     */
    public Graph graph() {
        if (graph == null) {
            throw new IllegalStateException("the triples of " + iri + " are not kept");
        }
        return graph;
    }

    /**
     * Returns the IRIs that have a type.
     *
     * @hidden
     */
    @Internal
    public static List<String> named(Graph graph, Node type) {
        return graph.find(Node.ANY, RDF.type.asNode(), type)
                .mapWith(Triple::getSubject)
                .filterKeep(Node::isURI)
                .mapWith(Node::getURI)
                .toList();
    }
}
