// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ontology.cluster;

import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.protocol.OntologyHeads;
import java.util.concurrent.CompletionStage;

/**
 * A node, local or remote, in its role of storing ontologies.
 *
 * <p>Calls fail and complete as those of {@link io.tagbahn.server.cluster.replica.Replica} do.
 */
public interface OntologyPeer {

    /**
     * Lists the heads of the node's documents.
     *
     * @param digest of the caller's own set; if the node's is the same, the list is empty
     */
    CompletionStage<OntologyHeads> ontologies(String digest, long deadlineNanos);

    /** Returns {@link OntologyReplicator#PART_BYTES} of a document from an offset, or fewer at its end. */
    CompletionStage<byte[]> ontologyPart(OntologyHead head, int offset, long deadlineNanos);

    /**
     * Notifies the node of a change, which it then fetches from the sender.
     *
     * @return completes once the node has activated this version or a newer one; false if it has that only in memory
     */
    CompletionStage<Boolean> ontologyChanged(String sender, OntologyHead head, long deadlineNanos);

    /** Adds a history of concepts from a snapshot to the node's own. Completes with true once it is in effect. */
    CompletionStage<Boolean> addHistory(byte[] history, long deadlineNanos);
}
