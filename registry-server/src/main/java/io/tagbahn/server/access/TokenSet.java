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

    /**
     * How long revoked and expired tokens are retained. A node that rejoins with its old files after a longer absence
     * would resurrect a revoked token.
     */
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

    /** Removes the tokens whose retention period has passed. Returns this set if there are none. */
    public TokenSet purge(Instant now) {
        TreeMap<String, Token> next = new TreeMap<>(tokens);
        next.values().removeIf(token -> isPurgeable(token, now));
        return next.size() < tokens.size() ? new TokenSet(next, principals) : this;
    }

    /**
     * Returns whether a token's retention period has passed. Also applied to tokens received from other nodes, so that
     * replication does not restore a purged token.
     */
    public static boolean isPurgeable(Token token, Instant now) {
        Instant before = now.minus(RETENTION);
        return token.info().expires().filter(before::isAfter).isPresent()
                || token.info().revoked().filter(before::isAfter).isPresent();
    }
}
