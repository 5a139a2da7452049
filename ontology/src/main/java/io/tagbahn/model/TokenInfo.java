// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Instant;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * The metadata of a token, without its secret.
 *
 * @param id the public identifier; not a secret
 * @param createdBy id of the token that created this one
 * @param note a human-readable description
 */
public record TokenInfo(
        String id,
        Set<Scope> scopes,
        TokenLimits limits,
        Instant created,
        String createdBy,
        Optional<Instant> expires,
        Optional<Instant> revoked,
        Optional<String> note) {

    public TokenInfo {
        if (scopes.isEmpty()) {
            throw new IllegalArgumentException("token " + id + " must have at least one scope");
        }
        scopes = Collections.unmodifiableSet(EnumSet.copyOf(scopes));
    }

    /** Returns a copy that is revoked at the given time. */
    public TokenInfo revokedAt(Instant when) {
        return new TokenInfo(id, scopes, limits, created, createdBy, expires, Optional.of(when), note);
    }
}
