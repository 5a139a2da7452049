// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import io.tagbahn.model.NewToken;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * A stored access token: its permissions and the hash of its text. Immutable; revocation is the only change that a
 * token can undergo.
 */
public final class Token {

    /** The creator id of tokens that were created locally on a node's machine. */
    public static final String BOOTSTRAP = "bootstrap";

    /** All scopes. */
    public static final Set<Scope> ALL_SCOPES = Set.of(Scope.values());

    static final int HASH_BYTES = 32;

    private final TokenInfo info;
    private final byte[] hash;

    /** Kept because the digest and the file need the line of every token after each change. */
    private final String line;

    Token(TokenInfo info, byte[] hash) {
        if (!TokenText.isId(info.id())) {
            throw new IllegalArgumentException("invalid token id '" + info.id() + "'");
        }
        if (hash.length != HASH_BYTES) {
            throw new IllegalArgumentException("token hash must be " + HASH_BYTES + " bytes, got " + hash.length);
        }
        for (TokenRule rule : info.effectiveRules()) {
            if (!rule.limits().conceptNames().isEmpty()) {
                throw new IllegalArgumentException("unresolved concepts in '" + rule + "'");
            }
        }
        this.info = info;
        this.hash = hash.clone();
        this.line = TokenLine.format(info, hash);
    }

    /** A newly created token and its secret text, which is returned only once. */
    public record Created(Token token, TokenText text) {

        public NewToken toNewToken(List<String> warnings) {
            return new NewToken(text.reveal(), token.info(), warnings);
        }
    }

    /**
     * Creates a token.
     *
     * @param by id of the token that requested the creation
     * @param random a cryptographically strong random source
     */
    public static Created create(TokenRequest request, String by, Instant now, RandomGenerator random) {
        return create(request, by, now, TokenText.generate(random));
    }

    /** Creates a token from a text that was generated elsewhere. */
    public static Created create(TokenRequest request, String by, Instant now, TokenText text) {
        Instant created = Instant.ofEpochMilli(now.toEpochMilli());
        TokenInfo info = new TokenInfo(
                text.id(),
                request.effectiveRules().stream()
                        .flatMap(rule -> rule.scopes().stream())
                        .collect(Collectors.toSet()),
                request.rules().isEmpty() ? request.limits() : TokenInfo.SEE_RULES,
                created,
                by,
                request.ttl().map(created::plus),
                Optional.empty(),
                request.note(),
                request.rules());
        return new Created(new Token(info, hash(info, text)), text);
    }

    /** A token with rules is hashed twice, so that a release that does not know rules cannot authenticate it. */
    private static byte[] hash(TokenInfo info, TokenText text) {
        return info.rules().isEmpty() ? text.hash() : text.doubleHash();
    }

    /**
     * Creates a bootstrap token with all scopes and no limits, which the first operator uses to create other tokens.
     */
    public static Created bootstrap(Optional<Duration> ttl, Instant now, RandomGenerator random) {
        return create(firstOperator(ttl, Optional.empty()), BOOTSTRAP, now, random);
    }

    /** Returns the request for a token with all scopes and no limits. */
    public static TokenRequest firstOperator(Optional<Duration> ttl, Optional<String> note) {
        return new TokenRequest(ALL_SCOPES, TokenLimits.NONE, ttl, note.or(() -> Optional.of("first operator")));
    }

    /** Returns whether a string is a well-formed token id. */
    public static boolean isId(String text) {
        return TokenText.isId(text);
    }

    public TokenInfo info() {
        return info;
    }

    public String id() {
        return info.id();
    }

    /** Returns whether the text belongs to this token. Compares in constant time. */
    boolean matches(TokenText text) {
        return MessageDigest.isEqual(hash, hash(info, text));
    }

    boolean isExpired(Instant now) {
        return info.expires().filter(end -> !now.isBefore(end)).isPresent();
    }

    /** Returns a revoked copy of this token. */
    public Token revokedAt(Instant when) {
        return new Token(info.revokedAt(Instant.ofEpochMilli(when.toEpochMilli())), hash);
    }

    /** Merges two versions of the same token. A revoked version wins, and all nodes choose the same one. */
    Token merge(Token other) {
        boolean revoked = info.revoked().isPresent();
        boolean otherRevoked = other.info.revoked().isPresent();
        if (revoked != otherRevoked) {
            return revoked ? this : other;
        }
        return TokenLine.of(this).compareTo(TokenLine.of(other)) <= 0 ? this : other;
    }

    String line() {
        return line;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof Token token && info.equals(token.info) && Arrays.equals(hash, token.hash));
    }

    @Override
    public int hashCode() {
        return info.hashCode();
    }

    @Override
    public String toString() {
        return "token " + info.id();
    }
}
