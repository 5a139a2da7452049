// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.internal.inference.mirror.SelectorEvaluator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What the earlier runs for one set of values leave to the next. Thread-safe. */
final class SelectionHistory {
    /** By namespace. */
    final Map<SelectorEvaluator, QueryResults> results = new ConcurrentHashMap<>(2);

    /** Completes when the copy need no longer follow the data of the values. Null if they may be used again. */
    final @Nullable CompletableFuture<?> ended;

    final AtomicLong usedNanos = new AtomicLong();

    /** Whether the values have come more than once. */
    volatile boolean isRepeated;

    /** Whether the former providers are recent enough to stand in during the present run. */
    volatile boolean mayStandIn;

    volatile boolean isQuerying;

    /** The last use of which the registry has been told. */
    volatile OptionalLong reportedNanos = OptionalLong.empty();

    /** The providers of the last selection, or null until there is one. */
    volatile @Nullable List<String> chosen;

    volatile OptionalLong lacksDataSinceNanos = OptionalLong.empty();

    /** Present while the selection has hosts from the cache file. */
    volatile @Nullable SavedSelection saved;

    SelectionHistory(@Nullable CompletableFuture<?> ended) {
        this.ended = ended;
    }

    /** Returns a supplier of the time of the last use, which keeps no result in memory. A watch is always in use. */
    LongSupplier lastUse(LongSupplier nanos) {
        AtomicLong used = usedNanos;
        CompletableFuture<?> end = ended;
        return () -> end == null || end.isDone() ? used.get() : nanos.getAsLong();
    }
}
