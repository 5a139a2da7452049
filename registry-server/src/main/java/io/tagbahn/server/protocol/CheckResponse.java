// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/**
 * What one check of an instance came to at a node that was asked.
 *
 * @param reason why it failed, or why the node can't say
 */
public record CheckResponse(ReplicaStatus node, Outcome outcome, String reason) {

    /** What became of the check. */
    public enum Outcome {
        PASSED,
        FAILED,
        /** The node doesn't know the instance, or can't check it. */
        UNKNOWN
    }
}
