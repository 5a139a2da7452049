// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access.cluster;

import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.TokenLine;
import io.tagbahn.server.access.TokenSet;
import io.tagbahn.server.limits.HeapShare;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.TokenPage;
import io.tagbahn.server.protocol.TokenUses;
import io.tagbahn.text.Plural;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BinaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's tokens: an immutable set behind one reference, persisted on each change. Thread-safe. */
public final class TokenTable {

    private static final Logger log = LoggerFactory.getLogger(TokenTable.class);

    /** Maximum tokens in one page sent to another node. */
    private static final int PAGE_MAX = 1_000;

    /** The memory of a token's objects, apart from their text. */
    private static final int TOKEN_BYTES = 640;

    /** The text is in the token's limits, in its line, in the copy of the file, and in the next version of that file. */
    private static final int BYTES_PER_CHAR = 6;

    private final TokenStore store;
    private final int tokensMax;
    private final InstantSource clock;
    private final Instant started;
    private final List<Runnable> revocationListeners = new CopyOnWriteArrayList<>();
    /** When this node last accepted each token, to the second. It is not persisted. */
    private final Map<String, Instant> lastUses = new ConcurrentHashMap<>();

    private volatile TokenSet current;
    private CompletableFuture<Boolean> saved = CompletableFuture.completedFuture(true);

    /** @param tokensMax maximum number of tokens; further ones are rejected */
    public TokenTable(TokenStore store, int tokensMax, InstantSource clock) {
        this.store = store;
        this.tokensMax = tokensMax;
        this.clock = clock;
        this.started = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        this.current = TokenSet.EMPTY.with(store.load()).purge(clock.instant());
    }

    public TokenSet current() {
        return current;
    }

    /** Adds a listener that runs after a revocation has taken effect. It must not block. */
    public void onRevocation(Runnable listener) {
        revocationListeners.add(listener);
    }

    /**
     * Checks that there is memory for a token that a client creates. Revocations and the tokens of other nodes are exempt, so
     * that all nodes agree whatever their heaps.
     *
     * @throws Overloaded if there is none
     */
    public void checkRoomFor(Token token) {
        long bytes = bytesOf(current.all()) - bytesOf(current.evictable(clock.instant()));
        if (bytes + bytesOf(token) > HeapShare.TOKENS.bytesMax()) {
            throw new Overloaded(
                    "tokens would exceed their limit of " + HeapShare.TOKENS.describe()
                            + "; give this token fewer or shorter limits, or raise the heap with -Xmx",
                    Signal.STOP,
                    Optional.empty());
        }
    }

    /** Forgets old revocations only as far as the limits require. */
    private TokenSet withinLimits(TokenSet tokens, Instant now) {
        List<Token> evicted = new ArrayList<>();
        long bytes = bytesOf(tokens.all());
        for (Token token : tokens.evictable(now)) {
            if (tokens.size() - evicted.size() <= tokensMax && bytes <= HeapShare.TOKENS.bytesMax()) {
                break;
            }
            evicted.add(token);
            bytes -= bytesOf(token);
        }
        return tokens.without(evicted);
    }

    private static long bytesOf(Collection<Token> tokens) {
        return tokens.stream().mapToLong(TokenTable::bytesOf).sum();
    }

    private static long bytesOf(Token token) {
        return TOKEN_BYTES + (long) BYTES_PER_CHAR * TokenLine.of(token).length();
    }

    /**
     * Merges new or revoked tokens. They take effect at once.
     *
     * @return whether they are on disk; fails with {@link Overloaded} if the limit would be exceeded
     */
    CompletionStage<Boolean> merge(Collection<Token> tokens) {
        CompletionStage<Boolean> stored = store(tokens);
        if (tokens.stream().anyMatch(token -> token.info().revoked().isPresent())) {
            revocationListeners.forEach(Runnable::run);
        }
        return stored;
    }

    private synchronized CompletionStage<Boolean> store(Collection<Token> tokens) {
        Instant now = clock.instant();
        TokenSet before = current;
        TokenSet merged = before.with(tokens.stream()
                        .filter(token -> !TokenSet.isPurgeable(token, now))
                        .toList())
                .purge(now);
        TokenSet next = withinLimits(merged, now);
        if (next.size() > tokensMax && next.size() > before.size()) {
            return CompletableFuture.failedFuture(new Overloaded(
                    "this node has " + before.size() + " tokens and the limit is " + tokensMax
                            + "; raise access.tokens",
                    Signal.STOP,
                    Optional.empty()));
        }
        // A node with more room keeps offering the revocations that this one has evicted.
        boolean isUnchanged = next == before || (next != merged && next.digest().equals(before.digest()));
        if (isUnchanged && (tokens.isEmpty() || saved.getNow(false))) {
            return CompletableFuture.completedFuture(true);
        }
        current = next;
        lastUses.keySet().removeIf(id -> next.token(id).isEmpty());
        for (Token token : tokens) {
            if (!before.token(token.id()).equals(next.token(token.id()))) {
                log.info(
                        "{} is {}; {} in total",
                        token,
                        token.info().revoked().isPresent() ? "revoked" : "known",
                        Plural.of(next.size(), "token"));
            }
        }
        // Under the lock, so that an older set cannot overwrite a newer one.
        saved = store.save(List.copyOf(next.all())).toCompletableFuture();
        return saved;
    }

    /** Writes at most once a second for each token, so that requests with the same token do not contend. */
    void markUsed(String id, Instant now) {
        Instant known = lastUses.get(id);
        if (known == null || known.getEpochSecond() < now.getEpochSecond()) {
            lastUses.merge(id, now.truncatedTo(ChronoUnit.SECONDS), BinaryOperator.maxBy(Comparator.naturalOrder()));
        }
    }

    TokenUses uses() {
        return new TokenUses(started, lastUses);
    }

    TokenPage page(ReplicaStatus node, String digest, String after) {
        TokenSet set = current;
        if (set.digest().equals(digest)) {
            return new TokenPage(node, set.digest(), List.of(), false);
        }
        List<Token> page = set.after(after, PAGE_MAX + 1);
        boolean more = page.size() > PAGE_MAX;
        return new TokenPage(
                node,
                set.digest(),
                page.stream().limit(PAGE_MAX).map(TokenLine::of).toList(),
                more);
    }
}
