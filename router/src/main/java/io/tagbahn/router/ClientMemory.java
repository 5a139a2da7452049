// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The estimated memory that the calls of all listeners hold. Slow transfers are cut off first, because one of them takes as much as
 * fifty ordinary calls. The tags and hosts that the router holds take their memory from the same room. Thread-safe.
 */
public final class ClientMemory {

    /** The default limit on a listener's connections. They are not counted here, and take a few KiB each. */
    public static final int CONNECTIONS_MAX =
            (int) Math.min(10_000, Runtime.getRuntime().maxMemory() / (24 << 10));

    private final AtomicLong bytes = new AtomicLong();
    private final LongSupplier heldBytes;
    private final long bytesMax;
    private final long transferBytesMax;

    /** Creates a limit that the router's tags and hosts do not lower. */
    public ClientMemory(long heapBytes) {
        this(heapBytes, heapBytes, () -> 0);
    }

    /**
     * @param oldGenerationBytes the part of the heap that can hold the buffers of a slow transfer, which live long
     * @param heldBytes the memory of the tags and hosts
     */
    ClientMemory(long heapBytes, long oldGenerationBytes, LongSupplier heldBytes) {
        this.heldBytes = heldBytes;
        this.bytesMax = heapBytes / 8 * 5;
        this.transferBytesMax = oldGenerationBytes / 16 * 9;
    }

    /** Reserves memory for a call or its head. Returns false if there is none. */
    public boolean admit(long amount) {
        return reserve(amount, bytesMax);
    }

    /** Reserves memory for reading a head. It has more room than a call, so that a refusal can be a response. */
    public boolean admitInput(long amount) {
        return reserve(amount, bytesMax + bytesMax / 32);
    }

    /** Reserves memory for a transfer whose receiver is slow. Returns false if there is none. */
    boolean extend(long amount) {
        return reserve(amount, transferBytesMax);
    }

    private boolean reserve(long amount, long max) {
        // However large the data is, a quarter of the room stays.
        if (bytes.addAndGet(amount) > max - Math.min(heldBytes.getAsLong(), max / 4 * 3)) {
            release(amount);
            return false;
        }
        return true;
    }

    public void release(long amount) {
        bytes.addAndGet(-amount);
    }
}
