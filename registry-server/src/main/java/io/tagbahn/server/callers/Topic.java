// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Namespace;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A question as it is asked in one namespace, whoever asks it. Thread-safe. */
final class Topic implements Comparable<Topic> {

    final Namespace namespace;
    final boolean fallback;
    final Question question;

    /** Null at first, because every lookup creates a topic as a key, and a volatile write would slow that down. */
    private volatile @Nullable List<String> found;

    volatile long foundMillis;

    /** Whether the last result that callers have shared had instances. */
    volatile boolean hasSharedInstances;

    Topic(Namespace namespace, boolean fallback, Question question) {
        this.namespace = namespace;
        this.fallback = fallback;
        this.question = question;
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
        return String.join(" ", question.terms()).compareTo(String.join(" ", other.question.terms()));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Topic that
                && fallback == that.fallback
                && question.equals(that.question)
                && namespace.equals(that.namespace);
    }

    @Override
    public int hashCode() {
        return 31 * question.hashCode() + namespace.hashCode();
    }
}
