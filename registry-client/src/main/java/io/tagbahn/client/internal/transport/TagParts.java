// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Splits a list of tags into parts that each fit in one call. */
public final class TagParts {

    /** Frame space reserved for everything but tags: the instance and its metadata, the context, and the envelope. */
    static final int RESERVED_BYTES = 256 * 1024;

    /** Maximum wire overhead of one string. */
    private static final int STRING_OVERHEAD_BYTES = 5;

    private TagParts() {}

    /**
     * Splits tags, preserving their order. An empty list yields one empty part; otherwise no part is empty.
     *
     * @param text returns a tag as it is sent
     */
    public static <T> List<List<T>> split(List<T> items, int itemsMax, int frameBytesMax, Function<T, String> text) {
        long bytesMax = Math.max(1, (long) frameBytesMax - RESERVED_BYTES);
        List<List<T>> parts = new ArrayList<>();
        int from = 0;
        long bytes = 0;
        for (int i = 0; i < items.size(); i++) {
            int itemBytes = STRING_OVERHEAD_BYTES + text.apply(items.get(i)).getBytes(StandardCharsets.UTF_8).length;
            if (i > from && (i - from >= itemsMax || bytes + itemBytes > bytesMax)) {
                parts.add(items.subList(from, i));
                from = i;
                bytes = 0;
            }
            bytes += itemBytes;
        }
        parts.add(items.subList(from, items.size()));
        return parts;
    }
}
