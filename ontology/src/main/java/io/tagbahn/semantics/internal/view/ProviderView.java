// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.view;

import java.util.List;
import java.util.Map;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;

/**
 * What the hosts of a provider see if other hosts make other statements about the same resources.
 *
 * @param name the value of {@code ?provider} that selects these hosts
 * @param result stands for these hosts in the result of a query
 * @param own by the name of each resource that they describe
 */
public record ProviderView(Node name, Node result, Map<Node, Own> own) {

    /**
     * The statements about one resource that count.
     *
     * @param subjects all triples about these subjects of the reasoner's graph
     * @param triples further ones
     * @param hasAxioms whether the axioms about the resource's original IRI count too
     */
    public record Own(List<Node> subjects, List<Triple> triples, boolean hasAxioms) {}
}
