// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.server.cache.Loader;
import io.tagbahn.server.inference.MatchFanOut.Gathered;
import io.tagbahn.server.protocol.MatchResponse;
import io.tagbahn.server.store.InstanceView;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Loads the result of a {@link MatchRead}. To replace a result, it asks only the nodes whose tags have changed. */
record MatchLoader(Supplier<MatchFanOut> lookups) implements Loader<Gathered> {
    @Override
    public CompletionStage<Gathered> load() {
        return lookups.get().find(Map.of());
    }

    @Override
    public CompletionStage<Gathered> reload(Gathered outdated, Set<String> unchanged) {
        Map<String, MatchResponse<InstanceView>> known = new HashMap<>(outdated.byNode());
        known.keySet().retainAll(unchanged);
        // Near misses are reported only for an empty result, so those of another result were not kept up to date.
        boolean hadMatches = !outdated.merged().found().isEmpty();
        return lookups.get()
                .find(known)
                .thenCompose(result -> hadMatches && result.merged().found().isEmpty()
                        ? load()
                        : CompletableFuture.completedFuture(result));
    }
}
