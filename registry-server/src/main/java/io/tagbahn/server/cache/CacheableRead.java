// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cache;

import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.cluster.read.HotKeys;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.store.InstanceView;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * A read of one namespace, before any token's limits apply. It is the key of its result, so it must be an immutable
 * value.
 *
 * @param <T> the result, which is shared by all readers and must not be modified
 */
public interface CacheableRead<T> {
    /** Returns true if the read needs no other node, so that a cache would only slow it down. */
    boolean isLocal(ClusterView view);

    /** Returns true if its {@link Loader} can replace the parts of some nodes and keep the others. */
    default boolean isDivisible() {
        return false;
    }

    /** Counts a read that is about to be confirmed, and returns true if another node should supply it instead. */
    default boolean needsNextOwner(HotKeys hotKeys, long nowNanos) {
        return false;
    }

    /** Returns true if the result is not degraded, and is what a read in this view and closure normally returns. */
    boolean isReusable(T result, ClusterView view, TermClosure closure);

    /** Returns the nodes that supplied the result. */
    Set<String> nodes(T result);

    Namespace namespace();

    /** Returns the {@link Topics} of all changes that can affect the result. */
    Collection<String> topics(T result, TermClosure closure);

    /** Estimates the memory of this read and its result. */
    long bytes(T result);

    /** Estimates the memory of a string. */
    static long bytesOf(String text) {
        return 64 + 2L * text.length();
    }

    /** Estimates the memory of instances: their objects, their strings and their cached encodings. */
    static long bytesOf(List<InstanceView> peers) {
        long bytes = 64;
        for (InstanceView peer : peers) {
            int mapEntries = peer.instance().metadata().size()
                    + peer.instance().namedPorts().size();
            bytes += 256 + 4L * peer.encodedBytesMax() + 128L * mapEntries;
        }
        return bytes;
    }
}
