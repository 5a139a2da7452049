// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A response buffer with a size limit. */
final class BoundedBytes extends OutputStream {

    private static final int INITIAL_BYTES = 8_192;

    private final Budget budget;
    private final int bytesMax;
    private byte[] bytes = new byte[INITIAL_BYTES];
    private int size;

    BoundedBytes(Budget budget, int bytesMax) {
        this.budget = budget;
        this.bytesMax = bytesMax;
    }

    @Override
    public void write(int each) {
        ensureCapacity(1);
        bytes[size++] = (byte) each;
    }

    @Override
    public void write(byte[] more, int from, int count) {
        ensureCapacity(count);
        System.arraycopy(more, from, bytes, size, count);
        size += count;
    }

    private void ensureCapacity(int count) {
        budget.step();
        if ((long) size + count > bytesMax) {
            throw budget.fail(new InvalidArgument(
                    "query", "result exceeds " + bytesMax + " bytes; narrow the query or page with LIMIT and OFFSET"));
        }
        if (size + count > bytes.length) {
            int length = (int) Math.min(bytesMax, Math.max(2L * bytes.length, (long) size + count));
            budget.retainBytes(length - bytes.length);
            bytes = Arrays.copyOf(bytes, length);
        }
    }

    ByteBuffer buffer() {
        return ByteBuffer.wrap(bytes, 0, size);
    }
}
