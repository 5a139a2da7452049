// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.view;

import java.util.List;
import java.util.Map;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;

/**
 * The view in which some hosts of a provider are evaluated, because other hosts make different statements about the
 * same resources.
 *
 * @param name the value of {@code ?provider} that selects these hosts
 * @param result the term that stands for these hosts in the result of a query
 * @param own what the view shows of each resource that these hosts describe, by the name of the resource
 */
public record ProviderView(Node name, Node result, Map<Node, Own> own) {

    /**
     * The statements about one resource that a view shows.
     *
     * @param subjects the subjects in the reasoner's graph whose triples are all shown
     * @param triples further triples to show
     * @param hasAxioms whether the axioms about the resource's original IRI are shown too
     */
    public record Own(List<Node> subjects, List<Triple> triples, boolean hasAxioms) {}
}
