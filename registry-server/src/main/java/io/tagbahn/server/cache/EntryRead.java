// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cache;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.cluster.read.HotKeys;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.view.ClusterView;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * An exact lookup.
 *
 * @param keys the store keys of entries in the namespace
 */
record EntryRead(Namespace namespace, List<String> keys) implements CacheableRead<LookupResult> {
    @Override
    public boolean isLocal(ClusterView view) {
        for (String key : keys) {
            if (!view.isOwnedHere(key)) {
                return false;
            }
        }
        return true;
    }

    /** The first entry stands for all, because they are always read together. */
    @Override
    public boolean needsNextOwner(HotKeys hotKeys, long nowNanos) {
        return hotKeys.needsNextOwner(keys.get(0), nowNanos);
    }

    @Override
    public boolean isReusable(LookupResult result, ClusterView view, TermClosure closure) {
        return !result.degraded();
    }

    @Override
    public Set<String> nodes(LookupResult result) {
        return result.nodes();
    }

    @Override
    public Collection<String> topics(LookupResult result, TermClosure closure) {
        return keys.stream().map(key -> StoreKeys.plain(key)).toList();
    }

    @Override
    public long bytes(LookupResult result) {
        return keys.stream().mapToLong(CacheableRead::bytesOf).sum()
                + result.peers().stream().mapToLong(CacheableRead::bytesOf).sum();
    }
}
