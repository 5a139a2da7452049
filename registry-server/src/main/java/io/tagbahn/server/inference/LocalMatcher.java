// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Match;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.semantics.MatchResult;
import io.tagbahn.semantics.TagIndex;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.ownership.Coverage;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.ontology.OntologySet;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import io.tagbahn.server.protocol.LogPosition;
import io.tagbahn.server.protocol.LoggedChanges;
import io.tagbahn.server.protocol.MatchRequest;
import io.tagbahn.server.protocol.MatchResponse;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.protocol.OntologyHeads;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.server.store.Utf8;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** This node as a place where tags are matched, for itself and for the others. */
public final class LocalMatcher implements InferencePeer {

    /** What a match takes besides its texts and instances. */
    private static final int MATCH_BYTES = 64;

    private static final int TEXT_BYTES = 8;

    private final InferenceEngine meaning;
    private final LocalStore replica;
    private final Ownership state;
    private final OntologyReplicator spread;
    private final Scheduler timer;
    private final LongSupplier ticker;

    public LocalMatcher(
            InferenceEngine meaning,
            LocalStore replica,
            Ownership state,
            OntologyReplicator spread,
            Scheduler timer,
            LongSupplier ticker) {
        this.meaning = meaning;
        this.replica = replica;
        this.state = state;
        this.spread = spread;
        this.timer = timer;
        this.ticker = ticker;
    }

    @Override
    public CompletionStage<MatchResponse<InstanceView>> match(MatchRequest question, long deadlineNanos) {
        if (!spread.isReady()) {
            return CompletableFuture.failedFuture(
                    new NotReady("the node is still getting its ontologies", Optional.of(Duration.ofSeconds(1))));
        }
        return meaning.submit(() -> {
            if (deadlineNanos - ticker.getAsLong() <= 0) {
                throw new Overloaded("the call waited past its deadline", Signal.TRY_ELSEWHERE, Optional.empty());
            }
            return matched(question);
        });
    }

    private MatchResponse<InstanceView> matched(MatchRequest question) {
        // What is covered has to be looked up first: what is filled in between would be missing.
        Coverage coverage = state.coverage();
        ReplicaStatus node = state.node();
        ClusterView view = state.view();
        boolean check = state.mayHoldOthers();
        TagIndex index = meaning.index();
        String version = index.closure().version();
        if (!question.accepts(version)) {
            return new MatchResponse<>(node, version, List.of(), List.of(), List.of());
        }
        List<MatchResponse.Found<InstanceView>> found = new ArrayList<>();
        long[] bytes = new long[1];
        MatchResult result = InferenceEngine.counting(index, question.query(), match -> {
            // Where rings differ between nodes for a while, the asker may mean another one than this node reads.
            if (check && !view.ownsForWrites(match.tag())) {
                return false;
            }
            List<InstanceView> peers = new ArrayList<>(1);
            replica.forEachPeer(match.tag(), peers::add);
            if (peers.isEmpty()) {
                return false;
            }
            bytes[0] += bytes(match, peers);
            if (bytes[0] > meaning.answerBytesMax()) {
                throw meaning.tooLong();
            }
            found.add(new MatchResponse.Found<>(match, peers, coverage.covers(match.tag())));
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

    @Override
    public CompletionStage<LoggedChanges> changes(
            ChangeLogs.Log log, Optional<LogPosition> since, int limit, Duration wait, long deadlineNanos) {
        ChangeLogs changes = meaning.changes();
        ChangeLogs.Read read = changes.read(log, since, limit);
        long untilNanos = ticker.getAsLong() + wait.toNanos();
        if (isWorthTelling(read, since) || wait.isZero()) {
            return CompletableFuture.completedFuture(told(read));
        }
        return awaited(log, since, limit, untilNanos);
    }

    private static boolean isWorthTelling(ChangeLogs.Read read, Optional<LogPosition> since) {
        return since.isEmpty() || read.reset() || !read.changes().isEmpty();
    }

    private LoggedChanges told(ChangeLogs.Read read) {
        return new LoggedChanges(state.node(), read.next(), read.reset(), read.changes());
    }

    private CompletionStage<LoggedChanges> awaited(
            ChangeLogs.Log log, Optional<LogPosition> since, int limit, long untilNanos) {
        ChangeLogs changes = meaning.changes();
        CompletableFuture<Boolean> woken = changes.next().toCompletableFuture();
        ChangeLogs.Read read = changes.read(log, since, limit); // what came before the wait began
        long leftNanos = untilNanos - ticker.getAsLong();
        if (isWorthTelling(read, since) || leftNanos <= 0) {
            changes.forget(woken);
            return CompletableFuture.completedFuture(told(read));
        }
        Scheduler.Scheduled end = timer.after(Duration.ofNanos(leftNanos), () -> {
            changes.forget(woken);
            woken.complete(false);
        });
        return woken.whenComplete((more, error) -> end.cancel())
                .thenCompose(more -> awaited(log, since, limit, untilNanos));
    }

    @Override
    public CompletionStage<OntologyHeads> ontologies(String digest, long deadlineNanos) {
        if (!meaning.shelf().isLoaded()) {
            return CompletableFuture.failedFuture(
                    new NotReady("the node is still reading its ontologies", Optional.of(Duration.ofSeconds(1))));
        }
        OntologySet set = meaning.shelf().present();
        List<OntologyHead> heads = set.digest().equals(digest)
                ? List.of()
                : List.copyOf(set.heads().values());
        return CompletableFuture.completedFuture(new OntologyHeads(state.node(), set.digest(), heads));
    }

    @Override
    public CompletionStage<byte[]> ontologyPart(OntologyHead head, int offset, long deadlineNanos) {
        if (head.isRemoved()) {
            return CompletableFuture.failedFuture(new NotFound(head.iri() + " was removed"));
        }
        return spread.bytes(head).thenApply(document -> {
            if (offset < 0 || offset > document.length) {
                throw new InvalidArgument("offset", offset + " is not within 0.." + document.length);
            }
            return Arrays.copyOfRange(
                    document, offset, (int) Math.min(document.length, (long) offset + OntologyReplicator.PART_BYTES));
        });
    }

    @Override
    public CompletionStage<Boolean> ontologyChanged(String asker, OntologyHead head, long deadlineNanos) {
        return spread.fetch(asker, head, deadlineNanos);
    }
}
