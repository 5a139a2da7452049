// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.server.limits.SharedLimit;
import java.util.Collection;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps watches within their memory limit. Queries come first, then their current results, then their earlier results.
 * Confined to the {@link WatchHub} thread.
 */
final class WatchMemory {

    private final WatchTerms config;
    private final SharedLimit targets;
    private final SharedLimit targetBytes;
    private final ResultHistory history = new ResultHistory();
    private long resultBytes;

    WatchMemory(WatchTerms config) {
        this.config = config;
        this.targets = new SharedLimit(config.targetsMax());
        this.targetBytes = new SharedLimit(config.bytesMax());
    }

    boolean hasCapacityFor(WatchTarget target) {
        return targets.allows(target.namespace(), 1) && targetBytes.allows(target.namespace(), target.bytes());
    }

    /** Counts a new query, and makes room for it among the results of the subscriptions. */
    void add(WatchTarget target, Collection<Subscription> subscriptions) {
        count(target, 1);
        evictResults(subscriptions);
    }

    void remove(Subscription subscription) {
        cache(subscription, null);
        history.forget(subscription);
        count(subscription.target, -1);
    }

    /** Caches a result for later readers if it fits in the memory limit. */
    void cache(Subscription subscription, @Nullable WatchAnswer result) {
        resultBytes -= subscription.result == null ? 0 : subscription.result.bytes();
        subscription.result = result != null && bytes() + result.bytes() <= config.bytesMax() ? result : null;
        resultBytes += subscription.result == null ? 0 : subscription.result.bytes();
        subscription.encoder = null;
        trimHistory();
    }

    /** Returns the earlier results. Call {@link #trimHistory} after adding to them. */
    ResultHistory history() {
        return history;
    }

    /** Earlier results get only the memory that is left, because a reader can always take a whole result. */
    void trimHistory() {
        history.shrinkTo(config.bytesMax() - bytes());
    }

    long totalBytes() {
        return bytes() + history.bytes();
    }

    private long bytes() {
        return targetBytes.total() + resultBytes;
    }

    private void count(WatchTarget target, int sign) {
        targets.add(target.namespace(), sign);
        targetBytes.add(target.namespace(), sign * target.bytes());
    }

    /** Results give way to new queries, because they can be computed again. */
    private void evictResults(Collection<Subscription> subscriptions) {
        Iterator<Subscription> each = subscriptions.iterator();
        while (resultBytes > 0 && bytes() > config.bytesMax() && each.hasNext()) {
            cache(each.next(), null);
        }
        trimHistory();
    }
}
