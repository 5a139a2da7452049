// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/**
 * The set of ontologies with which a node matches.
 *
 * @param closure the version of the node's closure
 * @param isCurrent false if the node may lack a change
 */
public record OntologyVersion(String closure, boolean isCurrent) {

    /** What a node reports with its change log until it has loaded its ontologies. */
    public static final OntologyVersion UNKNOWN = new OntologyVersion("", true);

    /** Returns true if a coordinator with this closure can use the node's matches. Otherwise it retries, and then marks its result. */
    public boolean agreesWith(String coordinatorClosure) {
        return isCurrent && closure.equals(coordinatorClosure);
    }
}
