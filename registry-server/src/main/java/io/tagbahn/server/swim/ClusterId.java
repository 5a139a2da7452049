// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/** The random, non-negative number that distinguishes clusters of the same name. Written as 16 hexadecimal digits. */
public record ClusterId(long value) {

    private static final Pattern TEXT = Pattern.compile("[0-7][0-9a-fA-F]{15}");

    public ClusterId {
        Validation.range("cluster id", value, 0, Long.MAX_VALUE);
    }

    /** Parses the output of {@link #toString}; empty if the text is anything else. */
    public static Optional<ClusterId> parse(String text) {
        return TEXT.matcher(text).matches()
                ? Optional.of(new ClusterId(HexFormat.fromHexDigitsToLong(text)))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(value);
    }
}
