// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import java.util.List;
import java.util.stream.IntStream;

/** Hash buckets of instances. All nodes use the same buckets, so anti-entropy can compare them one by one. */
public final class Buckets {

    /** Number of buckets; must be a power of two. */
    public static final int COUNT = 1024;

    /** All buckets, in order. */
    public static final List<Integer> ALL = IntStream.range(0, COUNT).boxed().toList();

    private static final int GOLDEN = 0x9E3779B9;
    private static final int SHIFT = Integer.numberOfLeadingZeros(COUNT) + 1;

    private Buckets() {}

    /**
     * Returns the bucket of an instance, from 0 to {@link #COUNT} - 1. Based on {@link String#hashCode}, which is the
     * same on every JVM.
     */
    public static int of(InstanceId id) {
        return (id.value().hashCode() * GOLDEN) >>> SHIFT;
    }
}
