// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.changes;

/**
 * Retention limits of a change log.
 *
 * @param changesMax most retained changes; a reader that falls further behind must start over
 * @param bytesMax most memory for the retained changes
 * @param readCharsMax number of entry characters after which a response ends
 */
public record Retention(int changesMax, long bytesMax, int readCharsMax) {

    /** Response bytes budgeted per character, enough for its longest encoding and for the fields around the entries. */
    private static final int RESPONSE_BYTES_PER_CHAR = 8;

    public Retention {
        atLeastOne("changesMax", changesMax);
        atLeastOne("bytesMax", bytesMax);
        atLeastOne("readCharsMax", readCharsMax);
    }

    /** Creates limits for responses of at most {@code responseBytesMax} bytes. */
    public static Retention of(int changesMax, long bytesMax, int responseBytesMax) {
        return new Retention(changesMax, bytesMax, Math.max(1, responseBytesMax / RESPONSE_BYTES_PER_CHAR));
    }

    private static void atLeastOne(String name, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " must be at least 1, got " + value);
        }
    }
}
