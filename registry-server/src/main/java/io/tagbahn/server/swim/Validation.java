// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.InvalidArgument;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;

/** Validates settings and the fields of node records. */
final class Validation {

    private Validation() {}

    static void range(String key, long value, long min, long max) {
        if (value < min || value > max) {
            throw new InvalidArgument(key, "must be between " + min + " and " + max + ", got " + value);
        }
    }

    static void range(String key, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new InvalidArgument(key, "must be between " + min + " and " + max + ", got " + value);
        }
    }

    /**
     * Returns the UTF-8 length of the text. Rejects a length out of range, unpaired surrogates and control characters.
     */
    static int text(String field, String text, int bytesMin, int bytesMax) {
        // A char takes at least one byte, so oversized text is rejected without encoding it.
        int bytes = text.length() > bytesMax ? text.length() : text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes < bytesMin || bytes > bytesMax) {
            throw new InvalidArgument(
                    field, "must be between " + bytesMin + " and " + bytesMax + " bytes of UTF-8, got " + bytes);
        }
        int i = 0;
        while (i < text.length()) {
            int c = text.codePointAt(i);
            if (Character.getType(c) == Character.CONTROL || Character.getType(c) == Character.SURROGATE) {
                throw new InvalidArgument(
                        field, String.format(Locale.ROOT, "must not contain U+%04X (at offset %d)", c, i));
            }
            i += Character.charCount(c);
        }
        return bytes;
    }
}
