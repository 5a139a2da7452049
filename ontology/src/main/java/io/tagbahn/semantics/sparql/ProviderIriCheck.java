// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.sparql;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.Diagnostic;
import io.tagbahn.semantics.description.Facts;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;

/**
 * Finds a part of a query that misses facts, because a provider's original IRI and the generated IRIs of its versions are different terms.
 *
 * @hidden
 */
@Internal
public sealed interface ProviderIriCheck permits FollowedLink, ProviderPattern {

    Node VERSION_OF = NodeFactory.createURI(Facts.SPECIALIZATION_OF.value());

    /** Returns the predicate that the warning is about. */
    Node link();

    /** A quick test, which is false unless the graph has the check's terms. */
    boolean mayApply(Graph graph);

    /** Returns the original IRI of a provider whose facts the query misses. */
    Optional<Node> missedProvider(Graph graph);

    /** Like {@link #missedProvider}, but tries only some terms. */
    Optional<Node> missedAmong(Stream<Node> originals, Graph graph);

    Diagnostic warning();
}
