// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.TokenLine;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.Broadcast;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.TokenPage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How tokens get to every node: one that is made or revoked is told to all that can be reached, and nodes compare what they
 * know with each other, for those that could not.
 */
public final class TokenReplicator implements TokenPeer, AutoCloseable {

    /** After it a node that could not be told of a revocation has heard of it, if it can ask any other. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Duration UNTIL_KNOWN = Duration.ofMillis(50);
    private static final Duration RETRY = Duration.ofMillis(500);

    private static final Logger log = LoggerFactory.getLogger(TokenReplicator.class);

    private final TokenTable tokens;
    private final Ownership state;
    private final PeerLookup<TokenPeer> peers;
    private final Duration peerTimeout;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private final RandomGenerator random;
    private volatile boolean compared;
    private volatile boolean closed;

    public TokenReplicator(
            TokenTable tokens,
            Ownership state,
            PeerLookup<TokenPeer> peers,
            Duration peerTimeout,
            Scheduler timer,
            LongSupplier ticker,
            RandomGenerator random) {
        this.tokens = tokens;
        this.state = state;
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

    /** Whether this node has heard what another one knows, or there is none. */
    public boolean isReady() {
        return compared || state.view().isAlone();
    }

    /** Tells of tokens that are new or revoked; answers which nodes have not heard of them yet. */
    public CompletionStage<List<String>> spread(List<Token> changed, long deadlineNanos) {
        return tokens.take(changed).thenCompose(taken -> tell(changed, deadlineNanos));
    }

    private CompletionStage<List<String>> tell(List<Token> changed, long deadlineNanos) {
        long latestNanos = ticker.getAsLong() + 2 * peerTimeout.toNanos();
        long untilNanos = latestNanos - deadlineNanos < 0 ? latestNanos : deadlineNanos;
        List<String> lines = changed.stream().map(TokenLine::of).toList();
        return Broadcast.send(
                state.view(),
                peers,
                peer -> peer.tokensChanged(lines, untilNanos).thenApply(done -> true),
                (node, error) -> log.warn(
                        "node {} has not heard of {} yet: {}",
                        node,
                        changed,
                        error.map(Throwable::toString).orElse("")));
    }

    @Override
    public CompletionStage<TokenPage> tokens(String digest, String after, long deadlineNanos) {
        return CompletableFuture.completedFuture(tokens.page(state.node(), digest, after));
    }

    @Override
    public CompletionStage<Void> tokensChanged(List<String> lines, long deadlineNanos) {
        return tokens.take(lines.stream().map(TokenLine::read).toList());
    }

    private List<String> others() {
        ClusterView view = state.view();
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
            timer.after(compared ? INTERVAL : UNTIL_KNOWN, this::round);
            return;
        }
        Collections.sort(others); // so that chance alone decides
        String node = others.get(random.nextInt(others.size()));
        compare(node).whenComplete((done, error) -> {
            // One of a version that knows no tokens has none to tell.
            boolean heard = error == null || Futures.cause(error) instanceof RegistryFault;
            compared |= heard;
            timer.after(heard ? next() : RETRY, this::round);
        });
    }

    private Duration next() {
        // Nodes that were started together should not compare together.
        return Duration.ofNanos(INTERVAL.toNanos() / 2 + random.nextLong(INTERVAL.toNanos()));
    }

    private CompletionStage<Void> compare(String node) {
        return fetch(node, tokens.present().digest(), "");
    }

    private CompletionStage<Void> fetch(String node, String digest, String after) {
        return peers.get(node, state.view())
                .map(peer -> peer.tokens(digest, after, ticker.getAsLong() + peerTimeout.toNanos())
                        .thenCompose(page -> take(node, digest, page)))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(new NotReady("node " + node + " is gone", Optional.empty())));
    }

    private CompletionStage<Void> take(String node, String digest, TokenPage page) {
        List<Token> read = page.tokens().stream().map(TokenLine::read).toList();
        CompletionStage<Void> taken = tokens.take(read);
        return page.more() && !read.isEmpty()
                ? taken.thenCompose(
                        done -> fetch(node, digest, read.get(read.size() - 1).id()))
                : taken;
    }
}
