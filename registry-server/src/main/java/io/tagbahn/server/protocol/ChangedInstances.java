// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;
import java.util.Optional;
import java.util.Set;

/**
 * The instances of a namespace whose records have changed. A renewal of a lease is not a change.
 *
 * @param next the position to continue from
 * @param ids without store keys; empty if the reader must list all records again
 */
public record ChangedInstances(LogPositions next, Optional<Set<InstanceId>> ids) {

    public static final ChangedInstances UNKNOWN = new ChangedInstances(LogPositions.NONE, Optional.empty());
}
