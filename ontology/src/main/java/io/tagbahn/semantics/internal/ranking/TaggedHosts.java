// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.ranking;

import io.tagbahn.model.Instance;
import java.util.List;

/** Supplies a selection with the hosts of each tag. */
@FunctionalInterface
public interface TaggedHosts {

    /**
     * Returns the hosts of a tag, as far as they are known.
     *
     * @param rank the rank of the provider that selects the tag, which tells whether missing hosts are worth a wait
     */
    List<Instance> hostsOf(String tag, int rank);

    /** Returns whether the hosts that were supplied for a tag are kept only because the registry may have lost them. */
    default boolean isLost(String tag) {
        return false;
    }

    /** Returns whether the hosts of a tag were asked for and have yet to be fetched, so that the selection can stop. */
    default boolean mustFetch() {
        return false;
    }
}
