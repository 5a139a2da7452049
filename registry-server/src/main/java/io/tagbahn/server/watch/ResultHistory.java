// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The results that readers who take deltas have recently received. Confined to the {@link WatchHub} thread.
 *
 * <p>Each subscription has its own results, so a delta never names an instance that its reader may not see.
 */
final class ResultHistory {

    /** The most results of one subscription. */
    static final int RESULTS_MAX = 32;

    /** The results that readers who keep up need: the current one and the one before it. */
    private static final int RESULTS_NEEDED = 2;

    /** The rows of each subscription by token. Both levels are in access order. */
    private final Map<Subscription, Map<String, ResultRows>> results = inAccessOrder();

    /** The part of {@link #results} whose subscriptions have more than {@link #RESULTS_NEEDED}. */
    private final Map<Subscription, Map<String, ResultRows>> withSurplus = inAccessOrder();

    private long bytes;

    private static <K, V> Map<K, V> inAccessOrder() {
        return new LinkedHashMap<>(4, 0.75f, true);
    }

    /** Returns the response for a reader that lacks a result: a delta if possible, and otherwise the whole result. */
    WatchHub.Update update(Subscription subscription, Subscription.Reader reader, WatchAnswer result) {
        Optional<DeltaEncoder> encoder = reader.delta.flatMap(request -> subscription.encoder());
        if (encoder.isEmpty()) {
            return new WatchHub.Update(result.token(), Optional.of(result));
        }
        DeltaRequest request = reader.delta.orElseThrow();
        Optional<WatchHub.Change> change =
                base(subscription, reader).flatMap(base -> encoder.get().since(base, request));
        keep(subscription, encoder.get().rows());
        return new WatchHub.Update(DeltaTokens.forReader(encoder.get().rows(), request), Optional.of(result), change);
    }

    /** Prepares for the next change of a reader that has the current result, perhaps from another node. */
    void expect(Subscription subscription, Subscription.Reader reader) {
        if (reader.delta.isPresent() && base(subscription, reader).isEmpty()) {
            subscription.encoder().ifPresent(encoder -> keep(subscription, encoder.rows()));
        }
    }

    private Optional<ResultRows> base(Subscription subscription, Subscription.Reader reader) {
        return reader.token
                .flatMap(token -> DeltaTokens.fromReader(token, reader.delta.orElseThrow()))
                .map(results.getOrDefault(subscription, Map.of())::get);
    }

    private void keep(Subscription subscription, ResultRows rows) {
        Map<String, ResultRows> kept = results.computeIfAbsent(subscription, first -> inAccessOrder());
        if (kept.putIfAbsent(rows.token(), rows) == null) {
            bytes += rows.bytes();
        }
        if (kept.size() > RESULTS_NEEDED) {
            withSurplus.put(subscription, kept);
        }
        if (kept.size() > RESULTS_MAX) {
            evictEldest(kept);
        }
    }

    private void evictEldest(Map<String, ResultRows> kept) {
        Iterator<ResultRows> eldest = kept.values().iterator();
        bytes -= eldest.next().bytes();
        eldest.remove();
    }

    void forget(Subscription subscription) {
        withSurplus.remove(subscription);
        Map<String, ResultRows> kept = results.remove(subscription);
        if (kept != null) {
            kept.values().forEach(rows -> bytes -= rows.bytes());
        }
    }

    /** Evicts the least recently used results. Surplus results go first, so that a busy query spares the quiet ones. */
    void shrinkTo(long bytesMax) {
        shrink(withSurplus, RESULTS_NEEDED, bytesMax);
        shrink(results, 0, bytesMax);
    }

    private void shrink(Map<Subscription, Map<String, ResultRows>> candidates, int resultsMin, long bytesMax) {
        while (bytes > bytesMax && !candidates.isEmpty()) {
            Map.Entry<Subscription, Map<String, ResultRows>> eldest =
                    candidates.entrySet().iterator().next();
            evictEldest(eldest.getValue());
            if (eldest.getValue().size() == resultsMin) {
                candidates.remove(eldest.getKey());
            }
        }
    }

    /** Returns the approximate memory size in bytes. */
    long bytes() {
        return bytes;
    }
}
