// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.internal.transport.FreeHeap;
import io.tagbahn.client.internal.transport.HeapShare;

/** What a program that divides its heap needs to know about the clients in its JVM. */
public final class ClientHeap {

    private ClientHeap() {}

    /** Returns the estimated memory of all tags and watched hosts. */
    public static long heldBytes() {
        return HeapShare.totalBytes();
    }

    /** Returns the part of the heap that long-lived data can fill. */
    public static long oldGenerationBytes() {
        return FreeHeap.oldGenerationBytes();
    }
}
