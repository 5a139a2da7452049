// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Instant;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The metadata of a token, without its secret.
 *
 * @param id the public identifier; not a secret
 * @param scopes for a token with rules, the scopes of all its rules
 * @param limits for a token with rules, {@link #SEE_RULES}
 * @param createdBy id of the token that created this one
 * @param note a human-readable description
 * @param rules empty if the token was created with scopes and limits only
 * @param usage known only in a list of tokens. It changes with every request, so {@code equals} ignores it
 */
public record TokenInfo(
        String id,
        Set<Scope> scopes,
        TokenLimits limits,
        Instant created,
        String createdBy,
        Optional<Instant> expires,
        Optional<Instant> revoked,
        Optional<String> note,
        List<TokenRule> rules,
        TokenUsage usage) {

    /** The limits of a token with rules, so that a program that does not know rules never takes it for unlimited. */
    public static final TokenLimits SEE_RULES =
            new TokenLimits(List.of("(see rules)"), List.of(), List.of(), List.of());

    public TokenInfo {
        if (scopes.isEmpty()) {
            throw new IllegalArgumentException("token " + id + " must have at least one scope");
        }
        scopes = Collections.unmodifiableSet(EnumSet.copyOf(scopes));
        rules = List.copyOf(rules);
    }

    /** Describes a token whose usage is unknown. */
    public TokenInfo(
            String id,
            Set<Scope> scopes,
            TokenLimits limits,
            Instant created,
            String createdBy,
            Optional<Instant> expires,
            Optional<Instant> revoked,
            Optional<String> note,
            List<TokenRule> rules) {
        this(id, scopes, limits, created, createdBy, expires, revoked, note, rules, TokenUsage.UNKNOWN);
    }

    /** Returns the token's rules, or the one rule that its scopes and limits amount to. */
    public List<TokenRule> effectiveRules() {
        return rules.isEmpty() ? List.of(new TokenRule(scopes, List.of(), limits)) : rules;
    }

    /** Returns a copy that is revoked at the given time. */
    public TokenInfo revokedAt(Instant when) {
        return new TokenInfo(id, scopes, limits, created, createdBy, expires, Optional.of(when), note, rules, usage);
    }

    /** Returns a copy with the given usage. */
    public TokenInfo withUsage(TokenUsage newUsage) {
        return new TokenInfo(id, scopes, limits, created, createdBy, expires, revoked, note, rules, newUsage);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TokenInfo info && withoutUsage().equals(info.withoutUsage());
    }

    @Override
    public int hashCode() {
        return withoutUsage().hashCode();
    }

    private List<Object> withoutUsage() {
        return List.of(id, scopes, limits, created, createdBy, expires, revoked, note, rules);
    }
}
