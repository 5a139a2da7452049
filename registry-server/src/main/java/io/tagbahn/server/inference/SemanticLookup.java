// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Match;
import io.tagbahn.model.Overloaded;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.read.ScatterGather;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.protocol.MatchRequest;
import io.tagbahn.server.protocol.MatchResponse;
import io.tagbahn.server.store.InstanceView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * One semantic query across the cluster: each node of a set that covers the ring matches its own tags, and the results
 * are merged.
 *
 * <p>All nodes must use the coordinator's set of ontologies. While a change replicates they differ briefly, and the
 * query is retried for up to 2 s or half its deadline. After that the mixed result is marked degraded.
 */
final class SemanticLookup {

    private static final Duration RETRY = Duration.ofMillis(25);
    /** How long to retry while nodes use different ontologies. */
    private static final Duration DIFFERING_MAX = Duration.ofSeconds(2);

    private static final int DIAGNOSTICS_MAX = 20;

    private static final Comparator<SemanticLookupResult.Found> BEST_FIRST =
            Comparator.comparing(SemanticLookupResult.Found::match, Match.BEST_FIRST);

    private final MatchQuery query;
    private final InferenceEngine engine;
    private final Ownership ownership;
    private final PeerLookup<InferencePeer> peers;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private final long deadlineNanos;
    private final long retryUntilNanos;

    SemanticLookup(
            MatchQuery query,
            InferenceEngine meaning,
            Ownership state,
            PeerLookup<InferencePeer> peers,
            Scheduler timer,
            LongSupplier ticker,
            long deadlineNanos) {
        this.query = query;
        this.engine = meaning;
        this.ownership = state;
        this.peers = peers;
        this.timer = timer;
        this.ticker = ticker;
        this.deadlineNanos = deadlineNanos;
        long nowNanos = ticker.getAsLong();
        this.retryUntilNanos = nowNanos + Math.min(DIFFERING_MAX.toNanos(), (deadlineNanos - nowNanos) / 2);
    }

    CompletionStage<SemanticLookupResult> find() {
        String version = engine.closure().version();
        return ask(version).thenCompose(answers -> {
            Collection<MatchResponse<InstanceView>> all = answers.byNode().values();
            if (all.stream().allMatch(answer -> answer.ontologyVersion().equals(version))) {
                return CompletableFuture.completedFuture(merged(answers, version, false));
            }
            if (ticker.getAsLong() - retryUntilNanos < 0) {
                CompletableFuture<SemanticLookupResult> later = new CompletableFuture<>();
                timer.after(
                        RETRY,
                        () -> find().whenComplete((found, error) -> {
                            if (error == null) {
                                later.complete(found);
                            } else {
                                later.completeExceptionally(Futures.cause(error));
                            }
                        }));
                return later;
            }
            return ask("").thenApply(mixed -> merged(mixed, version, true));
        });
    }

    private CompletionStage<ScatterGather.Responses<MatchResponse<InstanceView>>> ask(String version) {
        MatchRequest question = new MatchRequest(query, version);
        return new ScatterGather<>(
                        ownership.view(),
                        peers,
                        peer -> peer.match(question, deadlineNanos),
                        MatchResponse<InstanceView>::node,
                        error -> error instanceof InvalidArgument || error instanceof Overloaded)
                .ask();
    }

    private SemanticLookupResult merged(
            ScatterGather.Responses<MatchResponse<InstanceView>> answers, String version, boolean mixed) {
        Map<String, MatchResponse<InstanceView>> counted = new LinkedHashMap<>(answers.byNode());
        if (!answers.complete().isEmpty()) {
            // A tag that only incomplete nodes report is a leftover.
            counted.keySet().retainAll(answers.complete());
        }
        Collection<MatchResponse<InstanceView>> all = counted.values();
        List<SemanticLookupResult.Found> found =
                all.size() == 1 ? only(all.iterator().next()) : united(all);
        checkSize(found);
        Set<String> diagnostics = new LinkedHashSet<>();
        Set<String> nearMisses = new HashSet<>();
        for (MatchResponse<InstanceView> answer : all) {
            diagnostics.addAll(answer.diagnostics());
            nearMisses.addAll(answer.nearMisses());
        }
        if (!found.isEmpty()) {
            diagnostics.removeAll(nearMisses);
        }
        List<String> told = new ArrayList<>(diagnostics);
        if (told.size() > DIAGNOSTICS_MAX) {
            told.subList(DIAGNOSTICS_MAX, told.size()).clear();
        }
        if (mixed) {
            told.add("registry nodes currently use different sets of ontologies");
        }
        return new SemanticLookupResult(
                found, version, answers.degraded() || mixed, told, Set.copyOf(counted.keySet()));
    }

    private static List<SemanticLookupResult.Found> only(MatchResponse<InstanceView> answer) {
        List<SemanticLookupResult.Found> found = new ArrayList<>(answer.found().size());
        for (MatchResponse.Found<InstanceView> each : answer.found()) {
            found.add(new SemanticLookupResult.Found(each.match(), each.peers()));
        }
        return found;
    }

    private List<SemanticLookupResult.Found> united(Collection<MatchResponse<InstanceView>> answers) {
        Map<String, MatchResponse.Found<InstanceView>> byTag = new HashMap<>();
        for (MatchResponse<InstanceView> answer : answers) {
            for (MatchResponse.Found<InstanceView> found : answer.found()) {
                byTag.merge(found.match().tag(), found, SemanticLookup::better);
            }
        }
        List<SemanticLookupResult.Found> all = new ArrayList<>(byTag.size());
        byTag.values().forEach(found -> all.add(new SemanticLookupResult.Found(found.match(), found.peers())));
        all.sort(BEST_FIRST);
        return all.size() <= query.limit() ? all : new ArrayList<>(all.subList(0, query.limit()));
    }

    /** Merges two results for one tag. A complete result wins; two incomplete ones are united. */
    private static MatchResponse.Found<InstanceView> better(
            MatchResponse.Found<InstanceView> one, MatchResponse.Found<InstanceView> other) {
        if (one.complete() || other.complete()) {
            return one.complete() ? one : other;
        }
        List<InstanceView> peers = new ArrayList<>(one.peers());
        Set<InstanceId> known = new HashSet<>();
        peers.forEach(peer -> known.add(peer.instance().id()));
        for (InstanceView peer : other.peers()) {
            if (known.add(peer.instance().id())) {
                peers.add(peer);
            }
        }
        return new MatchResponse.Found<>(one.match(), peers, false);
    }

    private void checkSize(List<SemanticLookupResult.Found> found) {
        long bytes = 0;
        for (SemanticLookupResult.Found each : found) {
            bytes += LocalMatcher.bytes(each.match(), each.peers());
        }
        if (bytes > engine.responseBytesMax()) {
            throw engine.tooLong();
        }
    }
}
