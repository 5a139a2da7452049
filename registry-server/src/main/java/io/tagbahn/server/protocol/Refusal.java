// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/**
 * A running node with which this one could not join.
 *
 * @param address a seed, or a gossip address
 * @param fromNewNode whether that node is known never to have been in a cluster
 * @param reason a message for the operator, which names the address
 */
public record Refusal(String address, Kind kind, boolean fromNewNode, String reason) {

    public enum Kind {
        /** The node is overloaded, or its member port does not answer. */
        UNAVAILABLE,
        /** One side does not accept the other's keys or certificate. Both are reloaded, so this can pass. */
        CREDENTIALS,
        /** The settings of the two nodes do not fit, so one of them must restart. */
        SETTINGS,
        /** The settings do not fit, but the node has not said whether it is new. It may be exiting because the mistake is its own. */
        UNCONFIRMED
    }
}
