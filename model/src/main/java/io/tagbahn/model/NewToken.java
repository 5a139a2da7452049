// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;

/**
 * A newly created token.
 *
 * @param token the secret, which is returned only once and is not stored
 * @param warnings human-readable warnings
 */
public record NewToken(String token, TokenInfo info, List<String> warnings) {

    public NewToken {
        warnings = List.copyOf(warnings);
    }

    /** Omits the secret, because the result may be logged. */
    @Override
    public String toString() {
        return "NewToken[info=" + info + ", warnings=" + warnings + "]";
    }
}
