// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.AxiomKind;
import io.tagbahn.semantics.internal.axioms.TagTriples;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.description.WholeDescriptions;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.selection.OwnStatements;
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
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.vocabulary.RDF;

/** Turns tags into triples for one run of a reasoner, and notes which of them it has read. */
public final class FactInput {

    /** Memory of a tag's triple with its own terms and its index entries, in the facts of a {@link ReasoningBudget}. */
    private static final int TAG_FACTS = 2;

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
        return TAG_FACTS + spelling.length() / MemoryBudget.FACT_BYTES;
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
            if (readsPredicate.test(TagTriples.predicateOf(spelling))) {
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
        Triple triple = TagTriples.tripleOf(fact, nodes);
        Node object = triple.getObject();
        // A description keeps an ill-typed fact. Otherwise a rule that tests for its absence would select the provider.
        if (object.isLiteral() && !TagTriples.isComparable(object) && !OwnedIri.isOwned(fact.subject())) {
            illTyped.add(spelling);
            return Optional.empty();
        }
        accepted.add(spelling);
        return Optional.of(triple);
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

    /**
     * Returns the descriptions to which an ontology refers by their original IRIs, for rules that may follow such a
     * fact.
     */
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
