// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Instant;
import java.util.Optional;

/**
 * What the nodes of a cluster know about the use of a token. They keep this in memory only.
 *
 * @param lastUsed the latest time at which a node accepted the token, to the second; empty if no node remembers one
 * @param knownSince the time from which every use is known: the token's creation, or the latest start of a node. Empty if
 *     a node did not respond
 */
public record TokenUsage(Optional<Instant> lastUsed, Optional<Instant> knownSince) {

    public static final TokenUsage UNKNOWN = new TokenUsage(Optional.empty(), Optional.empty());
}
