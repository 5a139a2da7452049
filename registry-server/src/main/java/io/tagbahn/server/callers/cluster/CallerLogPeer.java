// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.cluster;

import io.tagbahn.server.callers.CallerLogPage;
import io.tagbahn.server.callers.Ledger;
import io.tagbahn.server.callers.RowSelection;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** A node, local or remote, in its role of keeping a part of the record. */
public interface CallerLogPeer {

    /** @param after the {@link CallerLogPage#next} of the previous page */
    CompletionStage<CallerLogPage> lookups(RowSelection selection, OptionalLong after, long deadlineNanos);

    /**
     * Merges rows and a ledger into the node's own, and returns its ledger.
     *
     * @param durably whether the call fails unless the node has saved all that it has
     * @return fails with {@link io.tagbahn.model.NotReady} if the node is stopping
     */
    CompletionStage<Ledger> store(CallerLogPage page, boolean durably, long deadlineNanos);
}
