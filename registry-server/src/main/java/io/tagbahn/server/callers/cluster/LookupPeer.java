// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.cluster;

import io.tagbahn.server.callers.Ledger;
import io.tagbahn.server.callers.LookupPage;
import io.tagbahn.server.callers.LookupSelection;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** A node, local or remote, in its role of keeping a part of the record. */
public interface LookupPeer {

    /** @param after the {@link LookupPage#next} of the previous page */
    CompletionStage<LookupPage> lookups(LookupSelection selection, OptionalLong after, long deadlineNanos);

    /**
     * Merges rows and a ledger into the node's own, and returns its ledger.
     *
     * @param durably whether the call fails unless the node has saved all that it has
     * @return fails with {@link io.tagbahn.model.NotReady} if the node is stopping
     */
    CompletionStage<Ledger> store(LookupPage page, boolean durably, long deadlineNanos);
}
