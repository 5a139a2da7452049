// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.semantics.MemoryBudget;
import java.util.List;

/**
 * The memory that one version of the registry's ontologies may take in an application's heap. Anyone who may upload decides
 * their size, so they get a fixed share of the heap, and only while the heap has room. Used by one thread at a time.
 */
public final class OntologyBudget implements MemoryBudget {

    private static final String FIELD = "ontologies";

    /** A document is in memory three times: compressed, as bytes and as text. */
    private static final long COPIES = 3;

    /** Less than any triple takes. An older node reports only the triples of a document, not its size. */
    private static final long TRIPLE_BYTES_MIN = 50;

    /** This part of the heap stays free, whatever the application and other copies use. */
    private static final int RESERVE_DIVISOR = 8;

    /** The free heap is measured whenever the need has grown by this part of it, so a small taxonomy causes no measurement. */
    private static final int STEP_DIVISOR = 32;

    private final Runtime runtime = Runtime.getRuntime();
    private final long heapBytes = runtime.maxMemory();
    private final long bytesMax;
    private long chargedBytes;
    private long measuredBytes = heapBytes / STEP_DIVISOR;

    private OntologyBudget(int heapDivisor) {
        this.bytesMax = heapBytes / heapDivisor;
    }

    public static OntologyBudget forClosure() {
        return new OntologyBudget(4);
    }

    /** A reasoner gets more, because the registry cannot take over its work. */
    public static OntologyBudget forReasoner() {
        return new OntologyBudget(2);
    }

    public static boolean isRefusal(InvalidArgument error) {
        return error.field().equals(FIELD);
    }

    static InvalidArgument refusal() {
        return new InvalidArgument(
                FIELD,
                "too large for this process's heap of " + (Runtime.getRuntime().maxMemory() >> 20)
                        + " MiB; raise it with -Xmx, or remove an ontology from the registry");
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
            throw refusal();
        }
        if (neededBytes > measuredBytes) {
            measuredBytes = neededBytes + heapBytes / STEP_DIVISOR;
            if (!hasRoom(bytes)) {
                runtime.gc(); // the measurement includes garbage
                if (!hasRoom(bytes)) {
                    throw refusal();
                }
            }
        }
    }

    private boolean hasRoom(long bytes) {
        return runtime.totalMemory() - runtime.freeMemory() + bytes <= heapBytes - heapBytes / RESERVE_DIVISOR;
    }
}
