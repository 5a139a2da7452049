// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A request to create a token, either with scopes and limits or with rules.
 *
 * @param scopes empty if there are rules
 * @param ttl how long the token is valid; if empty, until it is revoked
 * @param note a human-readable description
 */
public record TokenRequest(
        Set<Scope> scopes, TokenLimits limits, Optional<Duration> ttl, Optional<String> note, List<TokenRule> rules) {

    /** Maximum number of rules per token. */
    public static final int RULES_MAX = 32;

    /** Maximum length of a note, in UTF-8 bytes. */
    public static final int NOTE_BYTES_MAX = 256;

    public static final Duration TTL_MIN = Duration.ofSeconds(1);
    public static final Duration TTL_MAX = Duration.ofDays(3650);

    /** @throws InvalidArgument if a field is out of range */
    public TokenRequest {
        rules = List.copyOf(rules);
        if (rules.isEmpty()) {
            scopes = new TokenRule(scopes, List.of(), limits).scopes();
            if (!limits.tags().isEmpty()) {
                throw new InvalidArgument("limits.tags", "plain tags can be allowed only in a rule");
            }
        } else {
            if (!scopes.isEmpty() || !limits.isNone()) {
                throw new InvalidArgument("rules", "cannot be combined with scopes or limits; move those into a rule");
            }
            scopes = Set.of();
            checkSize(rules);
        }
        ttl.ifPresent(time -> {
            if (time.compareTo(TTL_MIN) < 0 || time.compareTo(TTL_MAX) > 0) {
                throw new InvalidArgument(
                        "ttlMillis",
                        "must be between " + TTL_MIN.toMillis() + " and " + TTL_MAX.toMillis() + ", got "
                                + time.toMillis());
            }
        });
        note.ifPresent(text -> Text.checked("note", text, NOTE_BYTES_MAX));
    }

    /** Requests a token without rules. */
    public TokenRequest(Set<Scope> scopes, TokenLimits limits, Optional<Duration> ttl, Optional<String> note) {
        this(scopes, limits, ttl, note, List.of());
    }

    /** Requests a token with rules. Every node of the cluster must support them. */
    public TokenRequest(List<TokenRule> rules, Optional<Duration> ttl, Optional<String> note) {
        this(Set.of(), TokenLimits.NONE, ttl, note, rules);
    }

    /** Requests a token with one rule, as plain scopes and limits if it names neither namespaces nor plain tags. */
    public static TokenRequest of(TokenRule rule, Optional<Duration> ttl, Optional<String> note) {
        return rule.namespaces().isEmpty() && rule.limits().tags().isEmpty()
                ? new TokenRequest(rule.scopes(), rule.limits(), ttl, note)
                : new TokenRequest(List.of(rule), ttl, note);
    }

    private static void checkSize(List<TokenRule> rules) {
        if (rules.size() > RULES_MAX) {
            throw new InvalidArgument("rules", "must have at most " + RULES_MAX + " entries, got " + rules.size());
        }
        int limits = rules.stream().mapToInt(rule -> rule.limits().size()).sum();
        if (limits > TokenLimits.LIMITS_MAX) {
            throw new InvalidArgument(
                    "rules", "must have at most " + TokenLimits.LIMITS_MAX + " limits in total, got " + limits);
        }
        int namespaces =
                rules.stream().mapToInt(rule -> rule.namespaces().size()).sum();
        if (namespaces > TokenRule.NAMESPACES_MAX) {
            throw new InvalidArgument(
                    "rules",
                    "must name at most " + TokenRule.NAMESPACES_MAX + " namespaces in total, got " + namespaces);
        }
    }

    /** Returns the requested rules, or the one rule that the scopes and limits amount to. */
    public List<TokenRule> effectiveRules() {
        return rules.isEmpty() ? List.of(new TokenRule(scopes, List.of(), limits)) : rules;
    }
}
