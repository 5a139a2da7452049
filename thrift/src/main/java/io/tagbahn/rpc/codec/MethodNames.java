// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc.codec;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A cache of recently read method names, keyed by their bytes, that avoids allocating a string per call. */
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

    /** Returns the cached name for these bytes, or null. */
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

    /** Length, first byte and last byte distinguish most method names. Colliding names evict each other. */
    private static int slot(byte[] source, int start, int bytes) {
        return bytes == 0 ? 0 : (bytes * 37 + source[start] * 7 + source[start + bytes - 1]) & (SLOTS - 1);
    }
}
