// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/**
 * The result of one health probe that another node requested.
 *
 * @param reason why the probe failed, or why the result is unknown
 */
public record CheckResponse(ReplicaStatus node, Outcome outcome, String reason) {

    /** The outcome of the probe. */
    public enum Outcome {
        PASSED,
        FAILED,
        /** The node does not know the instance, or cannot probe it. */
        UNKNOWN
    }
}
