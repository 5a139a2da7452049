// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.text.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An immutable snapshot of the tokens that a node knows, including revoked ones. */
public final class TokenSet {

    /** How long revoked and expired tokens are listed, and retained at the least. */
    public static final Duration RETENTION = Duration.ofDays(90);

    public static final TokenSet EMPTY = new TokenSet(new TreeMap<>(), Map.of());

    /** Sorted by id, so that all nodes paginate identically. */
    private final NavigableMap<String, Token> tokens;

    private final Map<String, Principal> principals = new HashMap<>();

    /** Computed on demand: nodes compare digests less often than a script creates tokens. */
    private volatile @Nullable String digest;

    /** @param earlier the principals of the set that this one replaces, which are reused for unchanged tokens */
    private TokenSet(NavigableMap<String, Token> tokens, Map<String, Principal> earlier) {
        this.tokens = tokens;
        tokens.forEach((id, token) -> {
            Principal known = earlier.get(id);
            principals.put(id, known != null && Objects.equals(token, known.token()) ? known : new Principal(token));
        });
    }

    @Nullable
    Principal find(String id) {
        return principals.get(id);
    }

    /** Returns the token with this id, even if it is revoked. */
    public Optional<Token> token(String id) {
        return Optional.ofNullable(tokens.get(id));
    }

    /** Returns all tokens, sorted by id. */
    public Collection<Token> all() {
        return Collections.unmodifiableCollection(tokens.values());
    }

    public int size() {
        return tokens.size();
    }

    /** Returns a digest that is equal on nodes with the same tokens. */
    public String digest() {
        String known = digest;
        if (known == null) {
            MessageDigest hash = Sha256.newDigest();
            tokens.values().forEach(token -> hash.update((token.line() + "\n").getBytes(StandardCharsets.UTF_8)));
            known = HexFormat.of().formatHex(hash.digest());
            digest = known;
        }
        return known;
    }

    /** Returns a page of the tokens whose ids sort after {@code id}. */
    public List<Token> after(String id, int max) {
        List<Token> page = new ArrayList<>();
        for (Token token : tokens.tailMap(id, false).values()) {
            if (page.size() == max) {
                break;
            }
            page.add(token);
        }
        return page;
    }

    /** Merges tokens into this set. Returns this set if nothing changes. */
    public TokenSet with(Collection<Token> others) {
        TreeMap<String, Token> next = new TreeMap<>(tokens);
        boolean changed = false;
        for (Token other : others) {
            Token known = next.get(other.id());
            Token winner = known == null ? other : known.merge(other);
            if (known == null || !winner.equals(known)) {
                next.put(other.id(), winner);
                changed = true;
            }
        }
        return changed ? new TokenSet(next, principals) : this;
    }

    /** Removes the tokens that can never be valid again, once their retention period has passed. Returns this set if there are none. */
    public TokenSet purge(Instant now) {
        TreeMap<String, Token> next = new TreeMap<>(tokens);
        next.values().removeIf(token -> isPurgeable(token, now));
        return next.size() < tokens.size() ? new TokenSet(next, principals) : this;
    }

    /**
     * Returns whether a token is not needed any more. Also applied to tokens received from other nodes, so that replication does not
     * restore a purged token.
     *
     * <p>A revocation is needed until its token expires, because an old data directory or snapshot may still have the token. That of a
     * bootstrap token is always needed, because a deployment may add the same token again, with a new expiry.
     */
    public static boolean isPurgeable(Token token, Instant now) {
        return isOld(token.info().expires(), now) && !isRevokedBootstrap(token);
    }

    /** Returns whether a token was revoked or has expired longer ago than the retention period. */
    public static boolean isPastRetention(Token token, Instant now) {
        return isOld(token.info().expires(), now) || isOld(token.info().revoked(), now);
    }

    /** Returns the revoked tokens that may make room for others, the oldest revocation first. All nodes agree on the order. */
    public List<Token> evictable(Instant now) {
        return tokens.values().stream()
                .filter(token -> isOld(token.info().revoked(), now) && !isRevokedBootstrap(token))
                .sorted(Comparator.comparing(token -> token.info().revoked().orElseThrow()))
                .toList();
    }

    /** Removes tokens. Returns this set if none are given. */
    public TokenSet without(Collection<Token> removed) {
        if (removed.isEmpty()) {
            return this;
        }
        TreeMap<String, Token> next = new TreeMap<>(tokens);
        removed.forEach(token -> next.remove(token.id()));
        return new TokenSet(next, principals);
    }

    private static boolean isOld(Optional<Instant> time, Instant now) {
        return time.filter(now.minus(RETENTION)::isAfter).isPresent();
    }

    private static boolean isRevokedBootstrap(Token token) {
        return token.info().revoked().isPresent() && token.info().createdBy().equals(Token.BOOTSTRAP);
    }
}
