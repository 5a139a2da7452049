// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Match;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.semantics.internal.matching.MatchResult;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.ownership.ScanScope;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.protocol.MatchRequest;
import io.tagbahn.server.protocol.MatchResponse;
import io.tagbahn.server.protocol.OntologyVersion;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.RestoredLeases;
import io.tagbahn.server.protocol.RetaggedInstances;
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
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Matches queries against this node's own tags, for the local coordinator and for other nodes.
 *
 * <p>Most queries take less time than a handover to another thread. Each therefore starts on the calling thread, and
 * moves to a matching thread only if it proves expensive.
 */
public final class LocalMatcher implements InferencePeer {

    /** An upper bound on a match's encoded size without its strings and instances. */
    private static final int MATCH_BYTES = 64;

    private static final int TEXT_BYTES = 8;

    /** The work allowed on the calling thread, which may be an event loop: about 0.1 ms. */
    private static final int BRIEF_STEPS_MAX = 12_000;

    private static final int BRIEF_INSTANCES_MAX = 2_000;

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
        Optional<MatchResponse<InstanceView>> brief;
        try {
            brief = tryMatch(request, true);
        } catch (RuntimeException e) {
            brief = Optional.empty(); // the matching thread reports failures
        }
        if (brief.isPresent()) {
            engine.countBriefQuery();
            return CompletableFuture.completedFuture(brief.get());
        }
        return engine.submit(deadlineNanos, () -> tryMatch(request, false).orElseThrow());
    }

    /** Returns the set of ontologies that a response would report now. */
    public OntologyVersion ontologyVersion() {
        return new OntologyVersion(
                engine.closure().version(), ontologiesReady.getAsBoolean() && ontologiesCurrent.getAsBoolean());
    }

    /**
     * Matches a query against this node's index, and collects the instances of the matching tags.
     *
     * @param briefly whether to give up, and return empty, if the query proves expensive
     */
    private Optional<MatchResponse<InstanceView>> tryMatch(MatchRequest request, boolean briefly) {
        // Read the coverage before the data. Otherwise data that state transfer adds in between would be missing.
        ScanScope scope = ownership.scanScope(request.namespace());
        boolean isCurrent = ontologiesCurrent.getAsBoolean();
        Optional<TagIndex> index =
                briefly ? engine.indexIfCurrent(request.namespace()) : Optional.of(engine.index(request.namespace()));
        if (index.isEmpty()) {
            return Optional.empty();
        }
        OntologyVersion version = new OntologyVersion(index.get().closure().version(), isCurrent);
        if (!request.accepts(version)) {
            return Optional.of(new MatchResponse<>(
                    scope.status(), version, List.of(), List.of(), List.of(), RetaggedInstances.NONE));
        }
        Collector collector = new Collector(request, scope, briefly);
        return collector
                .fill(index.get())
                .map(result -> new MatchResponse<>(
                        collector.status(),
                        version,
                        collector.found,
                        result.diagnostics(),
                        result.nearMisses(),
                        local.formerPostings().under(request.namespace(), collector.keysRead)));
    }

    /** Collects the best matches that have instances. The others do not use up the query's limit. */
    private final class Collector {
        private final MatchRequest request;
        private final ScanScope scope;
        private final boolean briefly;
        private final List<MatchResponse.Found<InstanceView>> found = new ArrayList<>();
        private final List<String> keysRead = new ArrayList<>();
        private final RestoredLeases restored = local.restored().all();
        private long bytes;
        private long instances;

        Collector(MatchRequest request, ScanScope scope, boolean briefly) {
            this.request = request;
            this.scope = scope;
            this.briefly = briefly;
        }

        ReplicaStatus status() {
            Supplier<Stream<InstanceId>> ids = () -> found.stream()
                    .flatMap(each -> each.peers().stream())
                    .map(peer -> peer.instance().id());
            return scope.status().withSelfPreserving(local.mayHoldDead(request.namespace(), restored, ids));
        }

        /** Returns the index's last result, or empty after giving up. */
        Optional<MatchResult> fill(TagIndex tags) {
            // Each name is checked once, so that repeating the match with a higher limit keeps the order.
            Map<String, Boolean> registered = new HashMap<>();
            TagIndex index = tags.withNames(name -> registered.computeIfAbsent(name, this::isOrWasInUse));
            int limit =
                    request.exhaustive() ? Integer.MAX_VALUE : request.query().limit();
            int seen = 0;
            for (int asked = limit; ; asked = (int) Math.min(Integer.MAX_VALUE, 4L * asked)) {
                Optional<MatchResult> result = index.tryMatch(
                        request.query(), asked, briefly ? BRIEF_STEPS_MAX : Integer.MAX_VALUE, this::isInUse);
                if (result.isEmpty()) {
                    return result;
                }
                List<Match> matches = result.get().matches();
                for (; seen < matches.size() && found.size() < limit; seen++) {
                    if (briefly && instances > BRIEF_INSTANCES_MAX) {
                        return Optional.empty();
                    }
                    add(matches.get(seen), result.get());
                }
                if (found.size() == limit || matches.size() < asked) {
                    return result;
                }
            }
        }

        /**
         * Returns whether an instance has the name, or had it recently. A name that looks like a store key is rejected,
         * because it comes from an ontology and could otherwise reach into another namespace.
         */
        private boolean isOrWasInUse(String name) {
            return !StoreKeys.isQualified(name)
                    && (isInUse(name) || local.formerPostings().hasEntry(StoreKeys.key(request.namespace(), name)));
        }

        private boolean isInUse(String tag) {
            return local.hasEntry(StoreKeys.key(request.namespace(), tag));
        }

        private void add(Match match, MatchResult result) {
            String key = StoreKeys.key(request.namespace(), match.tag());
            keysRead.add(key);
            if (!scope.reportable().test(key)) {
                return;
            }
            List<InstanceView> peers = new ArrayList<>(1);
            local.forEachInstance(key, peers::add);
            if (!result.serviceNames().isEmpty()) {
                peers.removeIf(peer -> !result.admits(match, peer.instance()));
            }
            if (peers.isEmpty()) {
                return;
            }
            instances += peers.size();
            bytes += request.exhaustive() ? 0 : bytes(match, peers);
            if (bytes > engine.responseBytesMax()) {
                throw engine.responseTooLarge();
            }
            found.add(new MatchResponse.Found<>(match, peers, scope.coverage().covers(key)));
        }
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
