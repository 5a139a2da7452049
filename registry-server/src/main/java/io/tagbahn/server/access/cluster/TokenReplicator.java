// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.TokenLine;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.Broadcast;
import io.tagbahn.server.cluster.replica.BroadcastResult;
import io.tagbahn.server.cluster.replica.OlderNodes;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.TokenPage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates tokens to all nodes. A new or revoked token is broadcast at once, and each node periodically compares
 * digests with a random peer to catch up on what it missed. Thread-safe.
 *
 * <p>A token never changes except to be revoked, and revocation wins, so no versions or clocks are needed.
 */
public final class TokenReplicator implements TokenPeer, AutoCloseable {

    /** Mean time between comparisons. It limits how long a node that missed a revocation keeps accepting the token. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Duration UNTIL_SYNCED = Duration.ofMillis(50);
    private static final Duration RETRY = Duration.ofMillis(500);

    private static final Logger log = LoggerFactory.getLogger(TokenReplicator.class);

    private final TokenTable tokens;
    private final Ownership ownership;
    private final PeerLookup<TokenPeer> peers;
    private final Duration peerTimeout;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private final RandomGenerator random;
    private volatile boolean synced;
    private volatile boolean closed;

    public TokenReplicator(
            TokenTable tokens,
            Ownership ownership,
            PeerLookup<TokenPeer> peers,
            Duration peerTimeout,
            Scheduler timer,
            LongSupplier ticker,
            RandomGenerator random) {
        this.tokens = tokens;
        this.ownership = ownership;
        this.peers = peers;
        this.peerTimeout = peerTimeout;
        this.timer = timer;
        this.ticker = ticker;
        this.random = random;
    }

    public void start() {
        timer.after(Duration.ZERO, this::round);
    }

    @Override
    public void close() {
        closed = true;
    }

    /** Returns true once this node has synchronized with another one, or if it is alone. */
    public boolean isReady() {
        return synced || ownership.view().isAlone();
    }

    /** Returns true if tokens may be created and revoked here. A node that served alone stays able to when others join. */
    public boolean acceptsChanges() {
        return isReady() || ownership.isReady();
    }

    /** Stores new or revoked tokens and broadcasts them, even if this node cannot write to its disk. */
    public CompletionStage<BroadcastResult> replicate(List<Token> changed, long deadlineNanos) {
        return tokens.merge(changed).thenCompose(saved -> broadcast(changed, saved, deadlineNanos));
    }

    private CompletionStage<BroadcastResult> broadcast(List<Token> changed, boolean saved, long deadlineNanos) {
        long latestNanos = ticker.getAsLong() + 2 * peerTimeout.toNanos();
        long untilNanos = latestNanos - deadlineNanos < 0 ? latestNanos : deadlineNanos;
        List<String> lines = changed.stream().map(TokenLine::of).toList();
        ClusterView view = ownership.view();
        Set<String> unsaved = ConcurrentHashMap.newKeySet();
        if (!saved) {
            unsaved.add(view.self());
        }
        return Broadcast.send(view, peers, peer -> send(peer, lines, untilNanos), (node, error) -> {
                    if (error.isEmpty()) {
                        unsaved.add(node);
                    } else {
                        log.warn(
                                "node {} has not received {} yet: {}",
                                node,
                                changed,
                                error.get().getMessage());
                    }
                })
                .thenApply(failed -> BroadcastResult.of(view.reachable().size(), failed, unsaved));
    }

    /** Completes with false if the node uses the change but could not save it. Its digest tells that from other faults. */
    private CompletionStage<Boolean> send(TokenPeer peer, List<String> lines, long deadlineNanos) {
        return peer.tokensChanged(lines, deadlineNanos).thenApply(done -> true).exceptionallyCompose(error -> {
            if (!(Futures.cause(error) instanceof NotReady)) {
                return CompletableFuture.failedFuture(error);
            }
            String digest = tokens.current().digest();
            return peer.tokens(digest, "", deadlineNanos)
                    .thenCompose(page -> page.digest().equals(digest)
                            ? CompletableFuture.completedFuture(false)
                            : CompletableFuture.failedFuture(error));
        });
    }

    @Override
    public CompletionStage<TokenPage> tokens(String digest, String after, long deadlineNanos) {
        return CompletableFuture.completedFuture(tokens.page(ownership.status(), digest, after));
    }

    @Override
    public CompletionStage<Void> tokensChanged(List<String> lines, long deadlineNanos) {
        return tokens.merge(lines.stream().map(TokenLine::read).toList()).thenAccept(saved -> {
            if (!saved) {
                throw new NotReady("the change is in effect but could not be written to disk", Optional.empty());
            }
        });
    }

    private List<String> others() {
        ClusterView view = ownership.view();
        return view.reachable().keySet().stream()
                .filter(node -> !node.equals(view.self()))
                .toList();
    }

    private void round() {
        if (closed) {
            return;
        }
        List<String> others = new ArrayList<>(others());
        if (others.isEmpty()) {
            timer.after(synced ? INTERVAL : UNTIL_SYNCED, this::round);
            return;
        }
        Collections.sort(others); // so that the choice depends on the random source only
        String node = others.get(random.nextInt(others.size()));
        compare(node).whenComplete((done, error) -> {
            // A node of a version without tokens has none to send.
            boolean responded = error == null || OlderNodes.lacksMethod(error);
            synced |= responded;
            timer.after(responded ? next() : RETRY, this::round);
        });
    }

    private Duration next() {
        // Jitter, so that nodes started together do not compare together.
        return Duration.ofNanos(INTERVAL.toNanos() / 2 + random.nextLong(INTERVAL.toNanos()));
    }

    private CompletionStage<Void> compare(String node) {
        return fetch(node, tokens.current().digest(), "");
    }

    private CompletionStage<Void> fetch(String node, String digest, String after) {
        return peers.get(node, ownership.view())
                .map(peer -> peer.tokens(digest, after, ticker.getAsLong() + peerTimeout.toNanos())
                        .thenCompose(page -> mergePage(node, digest, page)))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new NotReady("node " + node + " is no longer a member", Optional.empty())));
    }

    private CompletionStage<Void> mergePage(String node, String digest, TokenPage page) {
        List<Token> read = page.tokens().stream().map(TokenLine::read).toList();
        CompletionStage<Void> taken = tokens.merge(read).thenAccept(saved -> {});
        return page.more() && !read.isEmpty()
                ? taken.thenCompose(
                        done -> fetch(node, digest, read.get(read.size() - 1).id()))
                : taken;
    }
}
