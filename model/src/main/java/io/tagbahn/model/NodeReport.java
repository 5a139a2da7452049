// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.Optional;

/**
 * A node's status, with the figures that {@link NodeStatus} has no place for.
 *
 * @param memory empty if the caller may not read it
 * @hidden
 */
@Internal
public record NodeReport(NodeStatus status, Optional<Memory> memory) {

    /** The bytes that the node's registrations take, and its {@code limits.bytes}. */
    public record Memory(long bytes, long bytesMax) {}
}
