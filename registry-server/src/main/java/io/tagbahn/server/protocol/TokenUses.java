// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.time.Instant;
import java.util.Map;

/**
 * When one node last accepted each token.
 *
 * @param since when the node started
 * @param lastById omits the tokens that it has not accepted since then
 */
public record TokenUses(Instant since, Map<String, Instant> lastById) {

    public TokenUses {
        lastById = Map.copyOf(lastById);
    }
}
