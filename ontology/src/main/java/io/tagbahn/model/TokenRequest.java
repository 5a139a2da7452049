// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * A request to create a token.
 *
 * @param ttl how long the token is valid; if empty, until it is revoked
 * @param note a human-readable description
 */
public record TokenRequest(Set<Scope> scopes, TokenLimits limits, Optional<Duration> ttl, Optional<String> note) {

    /** Maximum length of a note, in UTF-8 bytes. */
    public static final int NOTE_BYTES_MAX = 256;

    public static final Duration TTL_MIN = Duration.ofSeconds(1);
    public static final Duration TTL_MAX = Duration.ofDays(3650);

    /** @throws InvalidArgument if a field is out of range */
    public TokenRequest {
        if (scopes.isEmpty()) {
            throw new InvalidArgument("scopes", "must include at least one of read, register, operate, ontology");
        }
        scopes = Collections.unmodifiableSet(EnumSet.copyOf(scopes));
        ttl.ifPresent(time -> {
            if (time.compareTo(TTL_MIN) < 0 || time.compareTo(TTL_MAX) > 0) {
                throw new InvalidArgument(
                        "ttlMillis",
                        "must be between " + TTL_MIN.toMillis() + " and " + TTL_MAX.toMillis() + ", got "
                                + time.toMillis());
            }
        });
        note.ifPresent(text -> Text.checked("note", text, NOTE_BYTES_MAX));
        if (scopes.contains(Scope.ONTOLOGY) && !limits.isNone()) {
            throw new InvalidArgument(
                    "limits", "a token with the ontology scope cannot be limited, because ontologies affect all tags");
        }
    }
}
