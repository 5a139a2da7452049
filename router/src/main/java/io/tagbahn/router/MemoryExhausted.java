// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

/** The calls in flight have used up the {@link ClientMemory}. */
public final class MemoryExhausted extends RuntimeException {

    public MemoryExhausted() {
        super(
                "the calls in flight have reached their share of the router's heap; retry, or raise the heap with -Xmx",
                null,
                false,
                false);
    }
}
