// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * A node's response to a lookup.
 *
 * @param <P> the representation of an instance
 * @param found in request order
 */
public record LookupResponse<P>(ReplicaStatus node, List<Found<P>> found, RetaggedInstances retagged) {

    /**
     * The instances under one entry.
     *
     * @param complete false if the node's data for this entry may be incomplete
     */
    public record Found<P>(List<P> peers, boolean complete) {}
}
