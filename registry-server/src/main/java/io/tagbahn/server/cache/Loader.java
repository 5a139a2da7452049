// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cache;

import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Runs a read by asking the owners of its data. */
@FunctionalInterface
public interface Loader<T> {
    CompletionStage<T> load();

    /**
     * Replaces an outdated result. See {@link CacheableRead#isDivisible}.
     *
     * @param unchanged the nodes whose parts of the result may be used again
     */
    default CompletionStage<T> reload(T outdated, Set<String> unchanged) {
        return load();
    }
}
