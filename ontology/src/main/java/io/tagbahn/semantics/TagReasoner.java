// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import java.util.Collection;
import java.util.List;

/**
 * Runs a reasoner over one version of the ontologies, together with the tags of a namespace. Immutable and thread-safe.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know the tag @hidden
public final class TagReasoner {

    /** @param illTyped the tags that were left out, because their literals are not valid for their datatypes, or are NaN or infinite */
    public record Conclusions(Closure closure, List<String> illTyped) {}

    private final Reasoning reasoning;
    private final List<Ontology> ontologies;
    private final Closure stated;

    /** Copies the reasoning's model, if it has one. The reasoner does not run yet. */
    public TagReasoner(Reasoning reasoning, Collection<Ontology> ontologies, OntologyScope scope) {
        this.reasoning = reasoning;
        this.ontologies = reasoning.documents(ontologies);
        this.stated = Closure.withDerived(this.ontologies, scope, List.of());
    }

    /**
     * Returns whether a reasoner reads a tag. Tags that state axioms are left out, so that a registration cannot change
     * the schema.
     */
    public static boolean isFact(Tag tag) {
        if (!(tag instanceof Statement statement) || isSchemaTerm(statement.subject())) {
            return false;
        }
        return statement.predicate().equals(Statement.RDF_TYPE)
                ? statement.object() instanceof Iri type && !isSchemaTerm(type)
                : !isSchemaTerm(statement.predicate());
    }

    private static boolean isSchemaTerm(Iri term) {
        String iri = term.value();
        return Vocabulary.isReserved(iri) || iri.startsWith(Vocabulary.SKOS) || isTermOfRules(iri);
    }

    /** The OWL rules, ours and Jena's, keep what they know about the schema in terms of their own. */
    private static boolean isTermOfRules(String iri) {
        return iri.startsWith("urn:tagbahn:reasoning:") || iri.startsWith("urn:x-hp-");
    }

    /** Returns the closure of the ontologies alone, without any conclusion of the reasoner. */
    public Closure stated() {
        return stated;
    }

    /**
     * Runs the reasoner. Blocks until it finishes or reaches a limit.
     *
     * @param facts the canonical spellings of tags that {@linkplain #isFact state facts}
     * @throws InvalidArgument if a limit is exceeded or a rule fails
     */
    public Conclusions conclude(Collection<String> facts, MemoryBudget memory) {
        FactInput input = new FactInput(facts);
        try {
            List<Axiom> derived = reasoning.derive(ontologies, stated.scope(), input, memory);
            return new Conclusions(
                    Closure.withFacts(ontologies, stated.scope(), derived, input.types(), input.accepted()),
                    input.illTyped());
        } catch (InvalidArgument e) {
            throw new InvalidArgument(e.field(), e.reason() + " (tags that state facts: " + facts.size() + ")");
        }
    }
}
