// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.server.store.OperatorStatus;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Persists status overrides across restarts. */
public interface OverrideStore {

    /**
     * Replaces all persisted overrides.
     *
     * @return completes once these or newer ones are durable; fails if they could not be written
     */
    CompletionStage<Void> save(List<OperatorStatus> overrides);
}
