// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Namespace;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A query as it is asked in one namespace, whoever asks it. Thread-safe. */
final class Topic implements Comparable<Topic> {

    final Namespace namespace;
    final boolean fallback;
    final RecordedQuery query;

    /** Null at first, because every lookup creates a topic as a key, and a volatile write would slow that down. */
    private volatile @Nullable List<String> found;

    volatile long foundMillis;

    /** Whether the last result that callers have shared had instances. */
    volatile boolean hasSharedInstances;

    Topic(Namespace namespace, boolean fallback, RecordedQuery query) {
        this.namespace = namespace;
        this.fallback = fallback;
        this.query = query;
    }

    /** Returns the services in the last result that had any. */
    List<String> found() {
        return Objects.requireNonNullElse(found, List.of());
    }

    void found(List<String> services) {
        found = services;
    }

    /** Orders by the terms alone; see {@link Row#compareTo}. */
    @Override
    public int compareTo(Topic other) {
        return String.join(" ", query.terms()).compareTo(String.join(" ", other.query.terms()));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Topic that
                && fallback == that.fallback
                && query.equals(that.query)
                && namespace.equals(that.namespace);
    }

    @Override
    public int hashCode() {
        return 31 * query.hashCode() + namespace.hashCode();
    }
}
