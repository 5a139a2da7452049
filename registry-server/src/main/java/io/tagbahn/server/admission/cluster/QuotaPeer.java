// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.admission.cluster;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A node, local or remote, in its role of keeping callers' quota accounts.
 *
 * <p>Calls fail and complete as those of {@link io.tagbahn.server.cluster.replica.Replica} do.
 */
public interface QuotaPeer {

    /** Draws permits from the callers' accounts. Returns the number granted to each, at most the number wanted. */
    CompletionStage<List<Long>> draw(List<String> callers, List<Long> wanted, long deadlineNanos);
}
