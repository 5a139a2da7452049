// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.TokenInfo;
import io.tagbahn.server.access.Principal;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The caller for whom a report is made, and what the node knows about tokens.
 *
 * @param tokens those that are neither expired nor revoked
 * @param holders returns the holder of a token by its id, or empty if the token is unknown or no longer valid
 */
public record Reviewer(Principal caller, List<TokenInfo> tokens, Function<String, Optional<Principal>> holders) {}
