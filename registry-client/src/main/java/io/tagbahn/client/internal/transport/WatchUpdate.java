// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.TagPeers;
import java.util.Optional;

/**
 * The response to a long poll. One of the results is present if it changed, and none if it did not.
 *
 * @param token identifies the result that the caller now has
 * @param delta if present, the result has only the new and changed rows
 */
public record WatchUpdate(
        String token,
        Optional<TagPeers> tags,
        Optional<SemanticAnswer> semantic,
        Optional<QueryResult> query,
        Optional<WatchDelta> delta) {

    public boolean changed() {
        return tags.isPresent() || semantic.isPresent() || query.isPresent();
    }
}
