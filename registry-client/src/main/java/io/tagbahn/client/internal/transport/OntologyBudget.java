// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import static io.tagbahn.client.internal.transport.FreeHeap.HEAP_BYTES;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * The memory that one version of the registry's ontologies may take in an application's heap. Anyone who may upload decides
 * their size, so they get a fixed share of the heap, and only while the heap has room. Used by one thread at a time.
 */
public final class OntologyBudget implements MemoryBudget {

    private static final String FIELD = "ontologies";

    /** A reasoner gets half of the heap, because the registry cannot take over its work. */
    public static final long REASONER_BYTES_MAX = HEAP_BYTES / 2;

    /** A document is in memory three times: compressed, as bytes and as text. */
    private static final long COPIES = 3;

    /** Less than any triple takes. */
    private static final long TRIPLE_BYTES_MIN = 50;

    /** This part of the heap stays free of ontologies, whatever the application and other copies use. */
    private static final int RESERVE_DIVISOR = 8;

    /** The free heap is measured whenever the need has grown by this part of it, so a small taxonomy causes no measurement. */
    private static final int STEP_DIVISOR = 32;

    private final long bytesMax;
    /** Tells whether the heap has room, given all that is needed and the part of it that is not allocated yet. */
    private final BiPredicate<Long, Long> hasRoom;

    private final Supplier<InvalidArgument> refusal;
    private long chargedBytes;
    private long measuredBytes = HEAP_BYTES / STEP_DIVISOR;

    private OntologyBudget(long bytesMax, BiPredicate<Long, Long> hasRoom, Supplier<InvalidArgument> refusal) {
        this.bytesMax = bytesMax;
        this.hasRoom = hasRoom;
        this.refusal = refusal;
    }

    public static OntologyBudget forClosure() {
        return new OntologyBudget(HEAP_BYTES / 4, OntologyBudget::hasRoomForOntologies, OntologyBudget::refusal);
    }

    public static OntologyBudget forReasoner() {
        return new OntologyBudget(REASONER_BYTES_MAX, OntologyBudget::hasRoomForOntologies, OntologyBudget::refusal);
    }

    /** A reasoner that also reads the tags has the same room as the tags. */
    public static OntologyBudget forTagReasoner() {
        return new OntologyBudget(
                REASONER_BYTES_MAX,
                (neededBytes, bytes) -> (neededBytes <= HeapShare.ASSURED_BYTES && HeapShare.TAGS.isAssured(0))
                        || FreeHeap.hasRoom(bytes, FreeHeap.liveBytesMax()),
                () -> refusal("divide the providers into namespaces, or remove an ontology from the registry"));
    }

    /** Large ontologies have to fit into the old generation. */
    private static boolean hasRoomForOntologies(long neededBytes, long bytes) {
        long spaceBytes = neededBytes <= HeapShare.ASSURED_BYTES ? HEAP_BYTES : FreeHeap.oldGenerationBytes();
        return FreeHeap.hasRoom(bytes, spaceBytes - spaceBytes / RESERVE_DIVISOR);
    }

    public static boolean isRefusal(InvalidArgument error) {
        return error.field().equals(FIELD);
    }

    static InvalidArgument refusal() {
        return refusal("or remove an ontology from the registry");
    }

    private static InvalidArgument refusal(String otherRemedies) {
        return new InvalidArgument(
                FIELD,
                "too large for this process's heap of " + (HEAP_BYTES >> 20) + " MiB; raise it with -Xmx, "
                        + otherRemedies);
    }

    /** Counts a document that is in memory already. */
    public void keep(long bytes) {
        chargedBytes += bytes;
        measuredBytes += bytes;
    }

    /** Refuses documents that cannot fit, before any of them is downloaded. */
    public void requireDownloads(List<OntologyInfo> infos) {
        require(infos.stream()
                .mapToLong(info -> Math.max(COPIES * info.storedBytes(), TRIPLE_BYTES_MIN * info.triples()))
                .sum());
    }

    /** Returns the size of the largest document that may still be decompressed. */
    public int documentBytesMax() {
        return (int) Math.min(Integer.MAX_VALUE, (bytesMax - chargedBytes) / COPIES);
    }

    public long chargedBytes() {
        return chargedBytes;
    }

    @Override
    public void charge(long bytes) {
        require(bytes);
        chargedBytes += bytes;
    }

    @Override
    public void require(long bytes) {
        long neededBytes = chargedBytes + bytes;
        if (neededBytes > bytesMax) {
            throw refusal.get();
        }
        if (neededBytes > measuredBytes) {
            measuredBytes = neededBytes + HEAP_BYTES / STEP_DIVISOR;
            if (!hasRoom.test(neededBytes, bytes)) {
                throw refusal.get();
            }
        }
    }
}
