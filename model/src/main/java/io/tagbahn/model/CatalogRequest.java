// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.Optional;

/**
 * What a reader of the catalog already has.
 *
 * @param token the token of the previous page
 * @param resumable whether the reader wants {@link CatalogResponse#EXPIRED} instead of a reset if its token is no longer valid
 * @param digests the summary of the entries of a reader that has no valid token
 * @hidden
 */
@Internal
public record CatalogRequest(Optional<String> token, boolean resumable, Optional<CatalogDigests> digests) {

    public CatalogRequest {
        if (digests.isPresent() && token.isPresent()) {
            throw new InvalidArgument("digests", "cannot be combined with a token; send them once it has expired");
        }
        if (digests.isPresent() && !resumable) {
            throw new InvalidArgument("digests", "can only be sent if resumable is true");
        }
    }

    /** Returns the request of a reader that starts over when its token is no longer valid. */
    public static CatalogRequest of(Optional<String> token) {
        return new CatalogRequest(token, false, Optional.empty());
    }
}
