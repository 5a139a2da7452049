// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc.codec;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The method names read lately, found by their bytes, so that a call needs no new text for its name. */
public final class MethodNames {

    public static final int BYTES_MAX = 255;

    private static final int SLOTS = 256;

    private final @Nullable Name[] names = new Name[SLOTS];

    private static final class Name {
        private final String text;
        private final byte[] bytes;

        Name(String text) {
            this.text = text;
            this.bytes = text.getBytes(StandardCharsets.UTF_8);
        }
    }

    /** The name in these bytes; null where it isn't known. */
    @Nullable
    String find(byte[] source, int start, int bytes) {
        Name name = names[slot(source, start, bytes)];
        return name != null && Arrays.equals(name.bytes, 0, name.bytes.length, source, start, start + bytes)
                ? name.text
                : null;
    }

    String add(String text) {
        Name name = new Name(text);
        names[slot(name.bytes, 0, name.bytes.length)] = name;
        return text;
    }

    /** Their lengths and ends tell the methods of a service apart; two that they don't are read in full by turns. */
    private static int slot(byte[] source, int start, int bytes) {
        return bytes == 0 ? 0 : (bytes * 37 + source[start] * 7 + source[start + bytes - 1]) & (SLOTS - 1);
    }
}
