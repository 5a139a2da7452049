// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.util.function.Consumer;

/** The instances listed under one entry. Most entries have a single instance, which then serves as its own posting. */
sealed interface Posting permits StoredInstance, SharedPosting {

    /**
     * Visits the instances that lookups may return.
     *
     * @param writes the number of writes that were complete before the caller got this posting
     */
    void forEachAvailable(long writes, Consumer<? super InstanceView> visitor);

    /** Returns this posting plus an instance that is not in it. Writer only, and only on the entry's newest posting. */
    Posting with(StoredInstance instance);
}
