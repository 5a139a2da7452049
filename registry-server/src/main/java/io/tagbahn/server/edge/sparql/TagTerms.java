// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.jena.graph.Node;
import org.jspecify.annotations.Nullable;

/** The terms that are used in a snapshot's tags, and the query terms that they satisfy. Thread-safe. */
final class TagTerms {

    private static final int REFERENCE_BYTES = 6;

    private final ResourceTable tags;
    private final TermClosure closure;
    private @Nullable Map<Node, List<Node>> answering;
    private volatile long indexBytes;

    TagTerms(ResourceTable tags, TermClosure closure) {
        this.tags = tags;
        this.closure = closure;
    }

    /** Returns the terms for other tags or ontologies, which are these if neither has changed. */
    TagTerms with(ResourceTable newTags, TermClosure newClosure) {
        return newTags.equals(tags) && newClosure.equals(closure) ? this : new TagTerms(newTags, newClosure);
    }

    long indexBytes() {
        return indexBytes;
    }

    /** Returns the query terms that a term satisfies according to the ontologies. */
    List<Node> answeredBy(Node term) {
        if (!term.isURI()) {
            return List.of(term);
        }
        Iri iri;
        try {
            iri = new Iri(term.getURI());
        } catch (InvalidArgument e) {
            return List.of(term); // no tag can contain an invalid IRI
        }
        List<Node> answered = new ArrayList<>();
        for (String above : closure.termsAnsweredInPlace(iri)) {
            answered.add(RegistryVocabulary.iri(above.substring(1, above.length() - 1)));
        }
        return Collections.unmodifiableList(answered);
    }

    /** Returns the terms, among those used in tags, that satisfy a query term. */
    synchronized List<Node> answering(Node term, Budget budget) {
        if (answering == null) {
            Map<Node, List<Node>> index = new HashMap<>();
            long references = 0;
            for (Node each : all(budget)) {
                budget.step();
                for (Node answered : answeredBy(each)) {
                    index.computeIfAbsent(answered, _ -> new ArrayList<>(1)).add(each);
                    references++;
                }
            }
            indexBytes = ResourceTable.keyBytes(index) + REFERENCE_BYTES * references;
            answering = index;
        }
        return answering.getOrDefault(term, List.of());
    }

    /** Returns all terms that are used in tags. */
    Set<Node> all(Budget budget) {
        Set<Node> terms = new HashSet<>();
        for (Node predicate : List.of(
                RegistryVocabulary.CONCEPT,
                RegistryVocabulary.SUBJECT,
                RegistryVocabulary.PREDICATE,
                RegistryVocabulary.OBJECT)) {
            terms.addAll(tags.index(predicate, budget).keySet());
        }
        return terms;
    }
}
