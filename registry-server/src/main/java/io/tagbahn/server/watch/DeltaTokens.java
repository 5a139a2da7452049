// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.server.store.ContentHash;
import java.util.Optional;

/**
 * The tokens of readers that take deltas, in the form {@code RESULT.ROWS} or {@code RESULT.ROWS.PLACE}.
 *
 * <p>{@code RESULT} is the {@linkplain WatchAnswer#token token of the result}, and alone decides whether a reader is
 * woken. A delta refers to rows by position, so its base must also identify their order. {@code ROWS} is a hash of the
 * rows in the node's order, and {@code PLACE} is a hash of the locality by which they were sorted for the reader.
 */
final class DeltaTokens {

    private static final char SEPARATOR = '.';

    private DeltaTokens() {}

    /** Returns the token of a result, given a token of any form. */
    static String ofResult(String token) {
        int end = token.indexOf(SEPARATOR);
        return end < 0 ? token : token.substring(0, end);
    }

    /** Returns the token of a result's rows in the node's order. */
    static String ofRows(WatchAnswer result, long rowsHash) {
        return result.token() + part(rowsHash);
    }

    /** Returns the token of rows as a reader gets them. */
    static String forReader(ResultRows rows, DeltaRequest request) {
        return rows.token() + place(request);
    }

    /** Returns the token of the rows that a reader has, or empty if they were sorted for another place. */
    static Optional<String> fromReader(String token, DeltaRequest request) {
        String place = place(request);
        return token.endsWith(place)
                ? Optional.of(token.substring(0, token.length() - place.length()))
                : Optional.empty();
    }

    private static String place(DeltaRequest request) {
        return request.near().map(near -> part(ContentHash.of(near))).orElse("");
    }

    private static String part(long hash) {
        return SEPARATOR + Long.toUnsignedString(hash, Character.MAX_RADIX);
    }
}
