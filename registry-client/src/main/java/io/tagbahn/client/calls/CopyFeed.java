// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.Watches;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** The feed of a caller over a copy. It follows the caller's own query, unless that gets its values with each call. */
final class CopyFeed implements HostFeed {

    private final SemanticCopy copy;
    private final Duration gracePeriod;
    private final Set<String> loggedWarnings = ConcurrentHashMap.newKeySet();
    private final Optional<HostFeed> own;

    CopyFeed(SemanticCopy copy, HostQuery query, Duration gracePeriod) {
        this.copy = copy;
        this.gracePeriod = gracePeriod;
        if (query instanceof SparqlSelector selector && !selector.isComplete()) {
            Watches.prepareForValues(copy, selector);
            this.own = Optional.empty();
        } else {
            this.own = Optional.of(new RegistryFeed(copy, query, gracePeriod, () -> true, loggedWarnings));
        }
    }

    @Override
    public void requireRunnable(SparqlSelector selector) {
        Watches.requireRunnable(copy, selector);
    }

    @Override
    public HostFeed forSelector(SparqlSelector selector, BooleanSupplier isInUse) {
        return new RegistryFeed(copy, selector, gracePeriod, isInUse, loggedWarnings);
    }

    @Override
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        return copy.awaitReady(timeout);
    }

    @Override
    public void start(Sink sink) {
        own.ifPresent(feed -> feed.start(sink));
    }

    @Override
    public void close() {
        own.ifPresent(HostFeed::close);
    }
}
