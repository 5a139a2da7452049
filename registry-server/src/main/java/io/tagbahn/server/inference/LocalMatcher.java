// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.Match;
import io.tagbahn.model.NotReady;
import io.tagbahn.semantics.MatchResult;
import io.tagbahn.semantics.TagIndex;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.ownership.ScanScope;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.protocol.MatchRequest;
import io.tagbahn.server.protocol.MatchResponse;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.server.store.Utf8;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** Matches queries against this node's own tags, for the local coordinator and for other nodes. */
public final class LocalMatcher implements InferencePeer {

    /** An upper bound on a match's encoded size without its strings and instances. */
    private static final int MATCH_BYTES = 64;

    private static final int TEXT_BYTES = 8;

    private final InferenceEngine engine;
    private final LocalStore local;
    private final Ownership ownership;
    private final BooleanSupplier ontologiesReady;
    private final BooleanSupplier ontologiesCurrent;

    public LocalMatcher(
            InferenceEngine engine,
            LocalStore local,
            Ownership ownership,
            BooleanSupplier ontologiesReady,
            BooleanSupplier ontologiesCurrent) {
        this.engine = engine;
        this.local = local;
        this.ownership = ownership;
        this.ontologiesReady = ontologiesReady;
        this.ontologiesCurrent = ontologiesCurrent;
    }

    @Override
    public CompletionStage<MatchResponse<InstanceView>> match(MatchRequest request, long deadlineNanos) {
        if (!ontologiesReady.getAsBoolean()) {
            return CompletableFuture.failedFuture(
                    new NotReady("the node is still loading its ontologies", Optional.of(Duration.ofSeconds(1))));
        }
        return engine.submit(deadlineNanos, () -> matched(request));
    }

    private MatchResponse<InstanceView> matched(MatchRequest request) {
        // Read the coverage before the data. Otherwise data that state transfer adds in between would be missing.
        ScanScope scope = ownership.scanScope();
        ReplicaStatus node = scope.status();
        // No coordinator has a version with this suffix. It therefore retries, and then marks the result as degraded.
        String suffix = ontologiesCurrent.getAsBoolean() ? "" : "-outdated";
        // Each name is checked once, so that repeating the match with a higher limit keeps the order.
        Map<String, Boolean> registered = new HashMap<>();
        TagIndex index = engine.index().withNames(name -> registered.computeIfAbsent(name, local::hasEntry));
        String version = index.closure().version() + suffix;
        if (!request.accepts(version)) {
            return new MatchResponse<>(node, version, List.of(), List.of(), List.of());
        }
        List<MatchResponse.Found<InstanceView>> found = new ArrayList<>();
        long[] bytes = new long[1];
        MatchResult result = InferenceEngine.counting(index, request.query(), (match, all) -> {
            if (!scope.reportable().test(match.tag())) {
                return false;
            }
            List<InstanceView> peers = new ArrayList<>(1);
            local.forEachInstance(match.tag(), peers::add);
            peers.removeIf(peer -> !all.admits(match, peer.instance()));
            if (peers.isEmpty()) {
                return false;
            }
            bytes[0] += request.exhaustive() ? 0 : bytes(match, peers);
            if (bytes[0] > engine.responseBytesMax()) {
                throw engine.tooLong();
            }
            found.add(new MatchResponse.Found<>(match, peers, scope.coverage().covers(match.tag())));
            return true;
        });
        return new MatchResponse<>(node, version, found, result.diagnostics(), result.nearMisses());
    }

    static long bytes(Match match, List<InstanceView> peers) {
        long bytes = Utf8.length(match.tag());
        bytes += MATCH_BYTES;
        for (InstanceView peer : peers) {
            bytes += peer.encodedBytesMax();
        }
        for (String axiom : match.explanation()) {
            bytes += Utf8.length(axiom);
            bytes += TEXT_BYTES;
        }
        return bytes;
    }
}
