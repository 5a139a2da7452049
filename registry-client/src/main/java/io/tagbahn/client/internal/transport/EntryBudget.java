// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.InferenceConfig;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.description.OwnedIri;
import java.util.Collection;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Limits the entries that one reader holds of a namespace: to {@code inference.entriesMax}, and to what leaves a quarter of the heap
 * free. Estimates decide when the heap is measured, and stand in for the memory that is not allocated yet. Used by one read at a time.
 */
public final class EntryBudget {

    static final long FREE_BYTES_MIN = FreeHeap.HEAP_BYTES / 4;

    /** The entries of all readers may grow by this much between two measurements. A smaller namespace is never refused. */
    public static final long STEP_BYTES = FreeHeap.HEAP_BYTES / 64;

    /** Leaves room for the next step, even if it takes twice its estimate. */
    private static final long MARGIN_BYTES = 2 * STEP_BYTES;

    /** An entry's share of the indexes. */
    private static final long ENTRY_BYTES = 150;

    /** What a statement of a description adds, in the sets of facts. */
    private static final long DESCRIBED_BYTES = 100;

    /** Any other statement adds more, because its terms are counted too. */
    private static final long STATEMENT_BYTES = 350;

    /** A page is in memory before it can be judged, so it has to be small even if all its tags are long. */
    private static final long PAGE_BYTES_MAX = FreeHeap.HEAP_BYTES / 32;

    /** Nodes send no larger response by default. */
    private static final long RESPONSE_BYTES = 16_384_000;

    /** The growth of all large namespaces since the heap was last measured. */
    @GuardedBy("EntryBudget.class")
    private static long unmeasuredBytes;

    private final int entriesMax;

    /** The estimated memory of the entries, until it first exceeds a step. */
    private long smallBytes;

    private volatile OptionalInt pageLimit = PAGE_BYTES_MAX < RESPONSE_BYTES
            ? OptionalInt.of((int) Math.max(1, PAGE_BYTES_MAX / Tag.BYTES_MAX))
            : OptionalInt.empty();

    public EntryBudget(InferenceConfig config) {
        this.entriesMax = config.entriesMax();
    }

    /** Estimates what entries take beside their text. */
    private static long bytesOf(Collection<String> entries) {
        return entries.stream().mapToLong(EntryBudget::bytesOf).sum();
    }

    private static long bytesOf(String entry) {
        if (!entry.startsWith("<")) {
            return ENTRY_BYTES;
        }
        int literal = entry.indexOf('"');
        int iriBytes = literal < 0 ? entry.length() : literal; // the IRIs are held a second time
        return ENTRY_BYTES + iriBytes + (OwnedIri.subjectOf(entry).isPresent() ? DESCRIBED_BYTES : STATEMENT_BYTES);
    }

    /** Estimates all the memory of some entries. */
    public static long weightOf(Collection<String> entries) {
        return bytesOf(entries) + entries.stream().mapToLong(String::length).sum();
    }

    public static boolean isRefusal(RegistryException error) {
        return error instanceof RegistryFault && error.isDueTo(ErrorCause.HEAP_LIMIT);
    }

    public static RegistryException heapRefusal() {
        return refusal(
                "the namespace has too many tags for this process's heap of " + (FreeHeap.HEAP_BYTES >> 20)
                        + " MiB, a quarter of which must stay free; raise it with -Xmx, or divide the providers into namespaces");
    }

    private static RegistryException refusal(String message) {
        return new RegistryFault(message).dueTo(ErrorCause.HEAP_LIMIT);
    }

    /** Requests a page that the heap can take. A node refuses a limit above its own page size, which then needs none. */
    public <T> CompletionStage<T> requestPage(Function<OptionalInt, CompletionStage<T>> request) {
        OptionalInt limit = pageLimit;
        return request.apply(limit).exceptionallyCompose(error -> {
            if (limit.isPresent()
                    && Futures.cause(error) instanceof InvalidArgument invalid
                    && invalid.field().equals("limit")) {
                pageLimit = OptionalInt.empty();
                return request.apply(pageLimit);
            }
            return CompletableFuture.failedFuture(error);
        });
    }

    public void requireCount(long entries) {
        if (entries > entriesMax) {
            throw refusal("the registry lists more than " + entriesMax + " entries; raise inference.entriesMax");
        }
    }

    /**
     * Returns whether the heap has room for a change whose text has arrived. If so, the rest of its memory stays reserved until
     * {@link #release}. A change that frees as much as it takes always has room.
     */
    public boolean admit(Collection<String> added, Collection<String> removed) {
        long growthBytes = weightOf(added) - weightOf(removed);
        long bytes = bytesOf(added);
        if (smallBytes <= STEP_BYTES) {
            smallBytes = Math.max(0, smallBytes + growthBytes);
        }
        synchronized (EntryBudget.class) { // no other reader may take the same room
            if (smallBytes > STEP_BYTES && !grow(growthBytes, bytes)) {
                return false;
            }
            FreeHeap.reserve(this, bytes);
            return true;
        }
    }

    @GuardedBy("EntryBudget.class")
    private static boolean grow(long growthBytes, long pendingBytes) {
        if (unmeasuredBytes + growthBytes <= STEP_BYTES) {
            unmeasuredBytes = Math.max(0, unmeasuredBytes + growthBytes);
        } else if (FreeHeap.hasRoom(pendingBytes, FREE_BYTES_MIN + MARGIN_BYTES)) {
            unmeasuredBytes = 0;
        } else {
            return false;
        }
        return true;
    }

    /** Like {@link #admit}, but throws the {@link #heapRefusal}. */
    public void require(Collection<String> added, Collection<String> removed) {
        if (!admit(added, removed)) {
            throw heapRefusal();
        }
    }

    /** Notes that the admitted entries have been indexed or dropped. Thread-safe. */
    public void release() {
        FreeHeap.release(this);
    }
}
