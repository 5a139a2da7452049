// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ontology;

import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import java.util.Optional;
import java.util.function.Function;

/**
 * Charges the work on one document against the free heap, and refuses the document before the heap runs out.
 *
 * <p>The budget keeps an upper bound on the live heap: the last measurement plus the charges since. Both overstate,
 * because a measurement includes garbage and charges are estimates. So before it refuses, the budget collects the
 * garbage and measures again. Only a document that comes near the limit causes such a collection.
 */
public final class HeapBudget implements MemoryBudget {

    private static final String REFUSAL = "needs more memory than this node has free";

    /** An upload or a copy leaves this part of the heap to registrations and other requests. */
    private static final int RESERVE_DIVISOR = 4;

    /** A document that a node has already accepted may use more, so that it opens wherever it was stored. */
    private static final int STORED_RESERVE_DIVISOR = 10;

    /** A collection must leave this part of the heap for further work, or collections would follow each other. */
    private static final int PROGRESS_DIVISOR = 20;

    private final Runtime runtime = Runtime.getRuntime();
    private final long heapBytes = runtime.maxMemory();
    private final long reserveBytesMax;
    private final Function<String, ? extends RuntimeException> refusal;
    private long liveBytesMax = usedBytes();
    private long chargedBytes;

    private HeapBudget(int reserveDivisor, Function<String, ? extends RuntimeException> refusal) {
        this.reserveBytesMax = heapBytes / reserveDivisor;
        this.refusal = refusal;
    }

    /** Returns the budget for a new document. It refuses with {@link InvalidArgument}. */
    static HeapBudget forUpload() {
        return new HeapBudget(RESERVE_DIVISOR, HeapBudget::uploadRefusal);
    }

    static InvalidArgument uploadRefusal(String reason) {
        return new InvalidArgument(
                "document", reason + "; make it smaller, remove another ontology, or raise the heap with -Xmx");
    }

    /** Returns the budget for activating an accepted change. It refuses with {@link Overloaded}. */
    static HeapBudget forStored() {
        return forStored(overloaded("ontology"));
    }

    /** Returns the budget for other data that the node has stored. */
    public static HeapBudget forStored(Function<String, ? extends RuntimeException> refusal) {
        return new HeapBudget(STORED_RESERVE_DIVISOR, refusal);
    }

    /** Returns the budget for a copy of an active document. It refuses with {@link Overloaded}. */
    static HeapBudget forCopy() {
        return new HeapBudget(RESERVE_DIVISOR, overloaded("ontology"));
    }

    /** Returns the budget for converting a description. It refuses with {@link Overloaded}. */
    public static HeapBudget forDescription() {
        return new HeapBudget(RESERVE_DIVISOR, overloaded("description"));
    }

    private static Function<String, RegistryException> overloaded(String document) {
        return reason -> new Overloaded(
                        "the " + document + " " + reason + "; raise the heap with -Xmx",
                        Signal.TRY_ELSEWHERE,
                        Optional.empty())
                .dueTo(ErrorCause.HEAP_LIMIT);
    }

    @Override
    public void charge(long bytes) {
        require(bytes);
        liveBytesMax += bytes;
        chargedBytes += bytes;
    }

    @Override
    public void require(long bytes) {
        // The reserve grows with the document, so that a node that is nearly full still takes a small one.
        makeRoom(bytes, Math.min(reserveBytesMax, chargedBytes + bytes));
    }

    /**
     * Checks that there is room for large arrays. Each needs contiguous memory, and the collector does not move others to
     * make room, so they get the reserve of an upload in every budget.
     */
    void requireArrays(long bytes) {
        makeRoom(bytes, Math.min(heapBytes / RESERVE_DIVISOR, chargedBytes + bytes));
    }

    /** Checks that a later, {@linkplain #forStored accepted} change will find this much memory. */
    void requireForLater(long bytes) {
        makeRoom(bytes, Math.min(heapBytes / STORED_RESERVE_DIVISOR, bytes));
    }

    private void makeRoom(long bytes, long reserveBytes) {
        long allowedBytes = heapBytes - reserveBytes - bytes;
        if (liveBytesMax <= allowedBytes) {
            return;
        }
        long progressBytes = Math.min(heapBytes / PROGRESS_DIVISOR, reserveBytes);
        liveBytesMax = Math.min(liveBytesMax, usedBytes());
        if (liveBytesMax > allowedBytes && allowedBytes > progressBytes) {
            runtime.gc();
            liveBytesMax = usedBytes();
            allowedBytes -= progressBytes;
        }
        if (liveBytesMax > allowedBytes) {
            throw refusal.apply(REFUSAL + " in its heap of " + (heapBytes >> 20) + " MiB");
        }
    }

    private long usedBytes() {
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
