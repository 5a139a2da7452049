// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.InferenceConfig;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.description.OwnedIri;
import java.util.Collection;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Limits the entries that one reader holds of a namespace: to {@code inference.entriesMax}, and to the room in their {@link HeapShare}.
 * Estimates decide when the heap is measured, and stand in for the memory that is not allocated yet. Used by one read at a time.
 */
public final class EntryBudget {

    /** An entry's share of the indexes. */
    private static final long ENTRY_BYTES = 150;

    /** What a statement of a description adds, in the sets of facts. */
    private static final long DESCRIBED_BYTES = 100;

    /** Any other statement adds more, because its terms are counted too. */
    private static final long STATEMENT_BYTES = 350;

    /** What inference later derives from a statement. It is not reserved, because the reasoner has a budget of its own. */
    private static final long DERIVED_BYTES = 300;

    /** A page is in memory before it can be judged, so it has to be small even if all its tags are long. */
    private static final long PAGE_BYTES_MAX = FreeHeap.HEAP_BYTES / 32;

    /** Nodes send no larger response by default. */
    private static final long RESPONSE_BYTES = 16_384_000;

    private final int entriesMax;

    /** The estimated memory of the entries. */
    private long heldBytes;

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
        return bytesOf(entries)
                + entries.stream()
                        .mapToLong(entry -> entry.length() + (entry.startsWith("<") ? DERIVED_BYTES : 0))
                        .sum();
    }

    public static boolean isRefusal(RegistryException error) {
        return error instanceof RegistryFault && error.isDueTo(ErrorCause.HEAP_LIMIT);
    }

    public static RegistryException heapRefusal() {
        return refusal("the namespace has too many tags for this process's heap of " + (FreeHeap.HEAP_BYTES >> 20)
                + " MiB; raise it with -Xmx, or divide the providers into namespaces");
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
        long afterBytes = Math.max(0, heldBytes + weightOf(added) - weightOf(removed));
        long bytes = bytesOf(added);
        synchronized (EntryBudget.class) { // no other reader may take the same room
            if (afterBytes <= HeapShare.STEP_BYTES) {
                HeapShare.TAGS.record(this, afterBytes); // another namespace cannot lock out a small one
            } else if (!HeapShare.TAGS.resize(
                    this, afterBytes, HeapShare.STEP_BYTES, usedBytesMax -> FreeHeap.hasRoom(bytes, usedBytesMax))) {
                return false;
            }
            heldBytes = afterBytes;
            FreeHeap.reserve(this, bytes);
            return true;
        }
    }

    /** Counts only these entries from now on. */
    public void recount(Collection<String> entries) {
        heldBytes = weightOf(entries);
        HeapShare.TAGS.record(this, heldBytes);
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

    /** Notes that the reader has ended. Thread-safe. */
    public void close() {
        release();
        HeapShare.TAGS.record(this, 0);
    }
}
