// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The estimated memory that the calls of all listeners hold. New calls are refused first, so that the transfers in progress have
 * room to continue. Thread-safe.
 */
public final class ClientMemory {

    /** The default limit on a listener's connections. They are not counted here, and take a few KiB each. */
    public static final int CONNECTIONS_MAX =
            (int) Math.min(10_000, Runtime.getRuntime().maxMemory() / (24 << 10));

    private final AtomicLong bytes = new AtomicLong();
    private final long admittedBytesMax;
    private final long bytesMax;

    public ClientMemory(long heapBytes) {
        this.admittedBytesMax = heapBytes / 3;
        this.bytesMax = heapBytes / 2;
    }

    /** Reserves memory for something that can be refused without harm. Returns false if there is none. */
    public boolean admit(long amount) {
        return reserve(amount, admittedBytesMax);
    }

    /** Reserves memory without which a connection or a transfer must be cut off. Returns false if there is none. */
    public boolean extend(long amount) {
        return reserve(amount, bytesMax);
    }

    private boolean reserve(long amount, long max) {
        if (bytes.addAndGet(amount) > max) {
            release(amount);
            return false;
        }
        return true;
    }

    public void release(long amount) {
        bytes.addAndGet(-amount);
    }
}
