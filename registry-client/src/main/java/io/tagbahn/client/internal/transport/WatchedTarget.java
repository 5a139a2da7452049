// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Locality;
import io.tagbahn.semantics.MatchQuery;
import java.util.List;
import java.util.Optional;

/** The query of a watch. */
public sealed interface WatchedTarget {

    /** A lookup by tags. */
    record Tags(List<String> tags) implements WatchedTarget {

        public Tags {
            tags = List.copyOf(tags);
        }
    }

    /** A semantic lookup. */
    record Semantic(MatchQuery query, Optional<Locality> near) implements WatchedTarget {}

    /** A query over several terms. */
    record Query(InstanceQuery query) implements WatchedTarget {}
}
