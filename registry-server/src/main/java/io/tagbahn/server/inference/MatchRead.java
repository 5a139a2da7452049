// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.cache.CacheableRead;
import io.tagbahn.server.cache.Topics;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.inference.MatchFanOut.Gathered;
import io.tagbahn.server.protocol.MatchResponse;
import io.tagbahn.server.store.InstanceView;
import java.util.Collection;
import java.util.Set;

/**
 * The query of a {@link MatchFanOut}, and its key in the read cache.
 *
 * @param exhaustive see {@link io.tagbahn.server.protocol.MatchRequest#exhaustive}
 */
record MatchRead(Namespace namespace, MatchQuery query, boolean exhaustive) implements CacheableRead<Gathered> {
    /** The memory of a match besides its strings and instances. */
    private static final int MATCH_BYTES = 160;

    /** The memory of a node's response besides its strings and matches. */
    private static final int RESPONSE_BYTES = 384;

    @Override
    public boolean isLocal(ClusterView view) {
        Set<String> nodes = cover(view);
        return nodes.size() == 1 && nodes.contains(view.self());
    }

    @Override
    public boolean isDivisible() {
        return true;
    }

    /**
     * Accepts only an undegraded result of the current ontologies, from the nodes that cover the current ring. Other
     * nodes may have been complete only for a previous ring, so their logs would not show every change.
     */
    @Override
    public boolean isReusable(Gathered gathered, ClusterView view, TermClosure closure) {
        PatternLookupResult result = gathered.merged();
        return !result.degraded()
                && result.ontologyVersion().equals(closure.version())
                && result.nodes().equals(cover(view));
    }

    private static Set<String> cover(ClusterView view) {
        return view.listableRings().get(0).cover(Set.of()).nodes();
    }

    @Override
    public Set<String> nodes(Gathered result) {
        return result.merged().nodes();
    }

    /**
     * Returns the topics whose changes invalidate a result. An empty result depends on all modes, because its
     * diagnostics name the tags that other modes would match.
     */
    @Override
    public Collection<String> topics(Gathered result, TermClosure closure) {
        return Topics.of(result.merged().found().isEmpty() ? query.inMode(MatchMode.ANY) : query, closure);
    }

    @Override
    public long bytes(Gathered result) {
        // The merged result shares its strings and instances with the responses.
        long bytes = CacheableRead.bytesOf(query.pattern().spelling());
        for (MatchResponse<InstanceView> response : result.byNode().values()) {
            bytes += RESPONSE_BYTES
                    + CacheableRead.bytesOf(response.ontologyVersion().closure())
                    + bytes(response.diagnostics())
                    + bytes(response.nearMisses());
            for (MatchResponse.Found<InstanceView> found : response.found()) {
                bytes += MATCH_BYTES
                        + CacheableRead.bytesOf(found.match().tag())
                        + bytes(found.match().explanation())
                        + CacheableRead.bytesOf(found.peers());
            }
        }
        return bytes;
    }

    private static long bytes(Collection<String> texts) {
        return texts.stream().mapToLong(CacheableRead::bytesOf).sum();
    }

    /** Leaves out the mode, whose hash differs between runs. A simulation must be repeatable. */
    @Override
    public int hashCode() {
        return 31 * namespace.hashCode() + query.pattern().hashCode() + query.limit();
    }
}
