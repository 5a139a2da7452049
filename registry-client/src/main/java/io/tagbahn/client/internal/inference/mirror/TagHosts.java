// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.internal.transport.QueryDeadline;
import io.tagbahn.client.internal.transport.TagParts;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.TagPeers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Looks up the instances of many tags in sequential batches. */
public record TagHosts(ClientContext client, QueryDeadline deadline) {

    /** Splits tags into batches that each fit in one call. */
    static List<List<String>> batches(ClientContext client, List<String> tags, int tagsMax) {
        int batchMax = Math.min(tagsMax, client.config().inference().tagsPerCallMax());
        return TagParts.split(tags, batchMax, client.config().connection().frameBytesMax(), tag -> tag);
    }

    public CompletableFuture<TagPeers> fetch(List<String> tags) {
        CompletableFuture<TagPeers> all = CompletableFuture.completedFuture(new TagPeers(Map.of(), false));
        if (tags.isEmpty()) {
            return all;
        }
        for (List<String> batch : batches(client, tags, tags.size())) {
            all = all.thenCompose(before -> fetchBatch(batch).thenApply(hosts -> union(before, hosts)));
        }
        return all;
    }

    private CompletableFuture<TagPeers> fetchBatch(List<String> tags) {
        return client.calls()
                .call(deadline.ofCall(), Criticality.NORMAL, (node, context) -> node.tagDiscover(tags, context))
                .exceptionallyCompose(error -> {
                    Throwable cause = Futures.cause(error);
                    if (cause instanceof NoPeersAvailable) {
                        return CompletableFuture.completedFuture(new TagPeers(Map.of(), false));
                    }
                    if (cause instanceof InvalidArgument && tags.size() > 1) {
                        // The tags came from the registry and are valid, so the batch or its response is too large.
                        List<String> first = tags.subList(0, tags.size() / 2);
                        List<String> second = tags.subList(tags.size() / 2, tags.size());
                        return fetchBatch(first)
                                .thenCompose(before -> fetchBatch(second).thenApply(hosts -> union(before, hosts)));
                    }
                    return CompletableFuture.failedFuture(cause);
                });
    }

    public static TagPeers union(TagPeers one, TagPeers other) {
        if (one.instances().isEmpty() && !one.degraded()) {
            return other;
        }
        Map<String, List<Instance>> instances = new HashMap<>(one.instances());
        instances.putAll(other.instances());
        return new TagPeers(instances, one.degradedReason().worst(other.degradedReason()), Freshness.NOW);
    }
}
