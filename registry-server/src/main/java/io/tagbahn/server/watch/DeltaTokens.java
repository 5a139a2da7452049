// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.server.store.ContentHash;
import java.util.Optional;

/**
 * The tokens of watches. They have the form {@code RESULT}, or for readers that take deltas {@code RESULT.ROWS} or
 * {@code RESULT.ROWS.PLACE}.
 *
 * <p>{@code RESULT} is the {@linkplain WatchAnswer#token token of the result}, and alone decides whether a reader is
 * woken. A delta refers to rows by position, so its base must also identify their order. {@code ROWS} is a hash of the
 * rows in the node's order, and {@code PLACE} is a hash of the locality by which they were sorted for the reader.
 *
 * <p>{@code RESULT} is a hash of the instances. If the result is degraded or cut off by its limit, {@code ._STATE} follows.
 * Earlier releases compare a token only up to its first dot, so a reader can move between them and this one.
 */
final class DeltaTokens {

    private static final char SEPARATOR = '.';
    private static final String STATE = SEPARATOR + "_";

    private DeltaTokens() {}

    /**
     * Returns the token of a result.
     *
     * @param omitted the number of instances that the limit has cut off
     */
    static String of(long instancesHash, DegradedReason reason, int omitted) {
        String instances = "w" + digits(instancesHash);
        return reason == DegradedReason.NONE && omitted == 0
                ? instances
                : instances + STATE + digits(ContentHash.mixed(ContentHash.of(reason.name()), omitted));
    }

    /** Returns the token of a result, given a token of any form. */
    static String ofResult(String token) {
        int end = token.indexOf(SEPARATOR);
        if (token.startsWith(STATE, end)) {
            end = token.indexOf(SEPARATOR, end + 1);
        }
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
        return SEPARATOR + digits(hash);
    }

    private static String digits(long hash) {
        return Long.toUnsignedString(hash, Character.MAX_RADIX);
    }
}
