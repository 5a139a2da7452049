// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.local;

import org.apache.jena.graph.Graph;

/** A graph that shows the triples of another one in a different form. */
public interface GraphView {

    Graph base();

    /** Returns the same view of another graph. */
    Graph over(Graph base);
}
