// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Limits the hosts in the result of one watch to the room in their {@link HeapShare}. A response is judged twice: before it is decoded,
 * and before it replaces the last result. Thread-safe.
 */
public final class HostBudget {

    /** The field of the refusal of a large result, whose parts may fit. */
    static final String RESULT = "result";

    /** The field of the refusal of a small result. */
    static final String HEAP = "heap";

    private static final Set<String> LOOKUPS = Set.of("watch", "discover", "tagDiscover", "semanticDiscover", "query");

    /** A result up to this size may grow by a further step, so that a runaway service does not make the others stale. */
    private static final long SMALL_BYTES = HeapShare.STEP_BYTES / 8;

    /** What a caller allocates for a new host. */
    private static final long CALLER_BYTES = 1_280;

    /** An entry of the metadata or the named ports, apart from its text. */
    private static final long ENTRY_BYTES = 100;

    /** Decoding may use the young generation too, so that a result can be replaced even at the limit. */
    private static final long DECODING_BYTES_MAX = FreeHeap.HEAP_BYTES / 8 * 7;

    private record Size(long rows, long bytes) {

        static final Size NONE = new Size(0, 0);

        static Size of(List<List<Instance>> lists) {
            long rows = 0;
            long bytes = 0;
            for (List<Instance> hosts : lists) {
                rows += hosts.size();
                for (Instance host : hosts) {
                    bytes += bytesOf(host);
                }
            }
            return new Size(rows, bytes);
        }

        private static long bytesOf(Instance host) {
            long bytes = LookupQuery.PER_INSTANCE_BYTES
                    + ENTRY_BYTES * host.namedPorts().size();
            for (Map.Entry<String, String> entry : host.metadata().entrySet()) {
                bytes +=
                        ENTRY_BYTES + entry.getKey().length() + entry.getValue().length();
            }
            return bytes;
        }
    }

    @GuardedBy("this")
    private Size held = Size.NONE;

    /** The growth that was last refused. */
    @GuardedBy("this")
    private long refusedBytes;

    @GuardedBy("this")
    private boolean closed;

    /** Returns the refusal of a response that the heap could not take once it is decoded. */
    public static Optional<RegistryException> refuseDecoding(String method, long decodedBytes, long nowNanos) {
        return !LOOKUPS.contains(method)
                        || decodedBytes <= HeapShare.STEP_BYTES
                        || HeapShare.HOSTS.isAssured(decodedBytes)
                        || FreeHeap.hasRoomForResponse(decodedBytes, 0, DECODING_BYTES_MAX, nowNanos)
                ? Optional.empty()
                : Optional.of(refusal(RESULT));
    }

    /** Returns whether the heap had no room even for a small result, so that asking for less would not help. */
    public static boolean isHeapFull(RegistryException error) {
        return error instanceof InvalidArgument invalid && invalid.field().equals(HEAP);
    }

    private static InvalidArgument refusal(String field) {
        return new InvalidArgument(
                field,
                "the hosts do not fit into this process's heap of " + (FreeHeap.HEAP_BYTES >> 20)
                        + " MiB; raise it with -Xmx, or register fewer instances or less metadata");
    }

    /** Counts the hosts that an earlier watch has left, which the first result replaces. */
    public synchronized void takeOver(List<List<Instance>> hosts) {
        held = Size.of(hosts);
        HeapShare.HOSTS.record(this, held.bytes());
    }

    /**
     * Counts a result in place of the last one, or returns its refusal.
     *
     * @param response the response from which the result was assembled
     */
    public synchronized Optional<RegistryException> replace(WatchUpdate result, WatchUpdate response, long nowNanos) {
        if (closed || !result.changed()) {
            return Optional.empty();
        }
        Size size = Size.of(result.hosts());
        long growthBytes = size.bytes() - held.bytes() + CALLER_BYTES * Math.max(0, size.rows() - held.rows());
        boolean isSmall = size.bytes() <= SMALL_BYTES;
        if (!HeapShare.HOSTS.resize(
                this,
                size.bytes(),
                isSmall ? 2 * HeapShare.STEP_BYTES : HeapShare.STEP_BYTES,
                usedBytesMax -> FreeHeap.hasRoomForResponse(
                        growthBytes, Size.of(response.hosts()).bytes(), usedBytesMax, nowNanos))) {
            refusedBytes = growthBytes;
            return Optional.of(refusal(isSmall ? HEAP : RESULT));
        }
        held = size;
        return Optional.empty();
    }

    /** Returns whether the result that was last refused is worth another download. */
    public synchronized boolean mayFitNow(long nowNanos) {
        long bytes = refusedBytes;
        return bytes <= SMALL_BYTES
                || HeapShare.HOSTS.mayGrow(
                        bytes, usedBytesMax -> FreeHeap.hasRoomForResponse(bytes, 0, usedBytesMax, nowNanos));
    }

    public synchronized void close() {
        closed = true;
        HeapShare.HOSTS.record(this, 0);
    }
}
