// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * A part of a node's change log.
 *
 * @param next the position to continue from
 * @param reset true if the log no longer has the requested position, so that changes may be missing
 * @param changes in order; empty after a reset
 * @param atEnd true if the log had no further changes
 * @param ontologyVersion the set of ontologies that the node matches with
 */
public record LoggedChanges(
        ReplicaStatus node,
        LogPosition next,
        boolean reset,
        List<LoggedChange> changes,
        boolean atEnd,
        OntologyVersion ontologyVersion) {}
