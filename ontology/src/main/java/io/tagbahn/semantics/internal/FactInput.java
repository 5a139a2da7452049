// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.description.WholeDescriptions;
import io.tagbahn.semantics.internal.sparql.ComparableValues;
import io.tagbahn.semantics.internal.view.SchemaOrg;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.jena.datatypes.BaseDatatype;
import org.apache.jena.datatypes.RDFDatatype;
import org.apache.jena.datatypes.TypeMapper;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.vocabulary.RDF;

/** Turns tags into triples for one run of a reasoner, and notes which of them it has read. */
public final class FactInput {

    /** Memory of a tag's triple with its own terms and its index entries, in the facts of a {@link ReasoningBudget}. */
    private static final int TAG_FACTS = 2;

    /** The datatype of a literal that Jena cannot create or compare, such as a duration that overflows its fields. */
    private static final String UNREADABLE = "urn:tagbahn:reasoning:unreadable";

    private final Collection<String> spellings;
    private final List<String> accepted = new ArrayList<>();
    private final List<String> illTyped = new ArrayList<>();
    private final List<Axiom> types = new ArrayList<>();
    private final Predicate<String> readsPredicate;
    private final Optional<RepeatedFacts> repeated;
    private List<String> incomplete = List.of();
    private List<String> descriptions = List.of();

    /** Creates an input without any fact. */
    FactInput() {
        this.spellings = List.of();
        this.readsPredicate = predicate -> false;
        this.repeated = Optional.empty();
    }

    FactInput(Collection<String> spellings, TagReasoner reasoner, OwnStatements own) {
        this.repeated = Optional.of(new RepeatedFacts(reasoner, own));
        this.spellings = spellings;
        this.readsPredicate = reasoner.predicates();
    }

    /** Returns the memory of a tag that is read, in the facts of a {@link ReasoningBudget}. */
    static long sizeOf(String spelling) {
        return TAG_FACTS + spelling.length() / ReasoningBudget.FACT_BYTES;
    }

    static String predicateOf(String spelling) {
        int start = spelling.indexOf('>') + "> <".length();
        return spelling.substring(start, spelling.indexOf('>', start));
    }

    /** @param predicates those of the triples that the reasoner needs */
    void addTo(Graph data, List<Node> predicates, ReasoningBudget budget) {
        // Sorted, so that the conclusions do not depend on the order of the registrations.
        WholeDescriptions whole =
                new WholeDescriptions(spellings.stream().sorted().distinct().toList());
        incomplete = List.copyOf(whole.diagnostics());
        descriptions = List.copyOf(whole.providers());
        Map<Iri, Node> nodes = new HashMap<>();
        Function<Iri, Node> shared = iri -> nodes.computeIfAbsent(iri, key -> Vocabulary.node(key.value()));
        Consumer<Triple> add = triple -> {
            noteType(triple);
            if (predicates.contains(Node.ANY) || predicates.contains(triple.getPredicate())) {
                ReasonerInput.add(data, triple, budget);
            }
        };
        for (String spelling : whole.facts()) {
            if (readsPredicate.test(predicateOf(spelling))) {
                budget.charge(sizeOf(spelling));
                accept(spelling, shared).map(repeated.orElseThrow()::redirect).ifPresent(add);
            }
        }
        for (String description : descriptions) {
            for (Triple triple : repeated.orElseThrow().of(description)) {
                if (readsPredicate.test(triple.getPredicate().getURI())) {
                    budget.charge(TAG_FACTS);
                    add.accept(triple);
                }
            }
        }
    }

    private void noteType(Triple fact) {
        Node type = fact.getObject();
        if (fact.getPredicate().equals(RDF.Nodes.type)
                && type.isURI()
                && !type.equals(fact.getSubject())
                && !Vocabulary.isReserved(type.getURI())) {
            types.add(new Axiom(AxiomKind.TYPE, fact.getSubject().getURI(), type.getURI()));
        }
    }

    private Optional<Triple> accept(String spelling, Function<Iri, Node> nodes) {
        Statement fact = (Statement) Tag.parse(spelling);
        Triple triple = tripleOf(fact, nodes);
        Node object = triple.getObject();
        // A description keeps such a fact, or else a rule about its absence would select the provider.
        if (object.isLiteral() && !isComparable(object) && !OwnedIri.isOwned(fact.subject())) {
            illTyped.add(spelling);
            return Optional.empty();
        }
        accepted.add(spelling);
        return Optional.of(triple);
    }

    /** @param spelling that of a tag that states a fact */
    static Triple tripleOf(String spelling) {
        return tripleOf((Statement) Tag.parse(spelling), FactInput::nodeOf);
    }

    private static Triple tripleOf(Statement fact, Function<Iri, Node> nodes) {
        return Triple.create(
                nodes.apply(fact.subject()),
                nodes.apply(Facts.isType(fact.predicate()) ? Statement.RDF_TYPE : fact.predicate()),
                fact.object() instanceof Iri object
                        ? nodes.apply(object)
                        : SchemaOrg.withStandardDate(nodeOf(fact.object())));
    }

    public static Node nodeOf(Term term) {
        if (!(term instanceof Literal literal)) {
            return Vocabulary.node(((Iri) term).value());
        }
        try {
            return literal.language()
                    .map(language -> NodeFactory.createLiteralLang(literal.lexical(), language))
                    .orElseGet(() -> ComparableValues.check(NodeFactory.createLiteralDT(
                            literal.lexical(), datatype(literal.datatype().value()))));
        } catch (RuntimeException e) {
            return NodeFactory.createLiteralDT(literal.lexical(), new BaseDatatype(UNREADABLE));
        }
    }

    public static boolean isComparable(Node literal) {
        return !literal.getLiteralDatatypeURI().equals(UNREADABLE)
                && literal.getLiteral().isWellFormed()
                && !isNonFinite(literal.getLiteralValue());
    }

    private static boolean isNonFinite(Object value) {
        return (value instanceof Double || value instanceof Float) && !Double.isFinite(((Number) value).doubleValue());
    }

    /** Only XML Schema's datatypes get a value. Jena would parse an XML literal, and would remember each new datatype for good. */
    private static RDFDatatype datatype(String iri) {
        RDFDatatype known = TypeMapper.getInstance().getTypeByName(iri);
        return known != null && (iri.startsWith(Vocabulary.XSD) || known.getClass() == BaseDatatype.class)
                ? known
                : new BaseDatatype(iri);
    }

    boolean reads(String predicate) {
        return readsPredicate.test(predicate);
    }

    /** Returns the facts that were read, sorted. */
    List<String> accepted() {
        return accepted;
    }

    List<String> descriptions() {
        return descriptions;
    }

    /** Returns the descriptions to which an ontology refers by their original IRIs, for rules that may follow such a fact. */
    Set<String> referredTo() {
        return repeated.orElseThrow().referredTo();
    }

    List<String> incomplete() {
        return incomplete;
    }

    List<String> illTyped() {
        return List.copyOf(illTyped);
    }

    /** Returns an axiom for each tag {@code S a C}. */
    List<Axiom> types() {
        return types;
    }
}
