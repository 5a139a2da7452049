// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Who made a durable change and when, for people to read. An empty author is unknown. */
public final class Authors {

    /** Leaves room for a token's id or an address, and for the longest name of a caller. */
    public static final int CHARS_MAX = 400;

    /** Versions are drawn from the hybrid clock. A lower one was counted, by an early release or at a restore. */
    private static final Instant EARLIEST = Instant.parse("2001-01-01T00:00:00Z");

    private Authors() {}

    /** Returns the author as one line of limited length. */
    public static String checked(@Nullable String author) {
        return author == null
                ? ""
                : author.substring(0, Math.min(author.length(), CHARS_MAX)).replaceAll("\\p{Cc}", " ");
    }

    /** Returns when the change with this version was made. */
    public static Optional<Instant> timeOf(long version) {
        return Optional.of(Instant.ofEpochMilli(version)).filter(EARLIEST::isBefore);
    }
}
