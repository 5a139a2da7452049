// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Namespace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A question as it is asked in one namespace, whoever asks it. Thread-safe. */
final class Topic {

    final Namespace namespace;
    final boolean fallback;
    final Question question;

    /** The services in the last result that had any. */
    volatile List<String> found = List.of();

    volatile long foundMillis;

    Topic(Namespace namespace, boolean fallback, Question question) {
        this.namespace = namespace;
        this.fallback = fallback;
        this.question = question;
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
