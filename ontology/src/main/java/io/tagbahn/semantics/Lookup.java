// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import java.util.List;

/** A lookup of any kind, as the subject of an explanation. */
public sealed interface Lookup {

    /** Finds the instances of a service, and not those that have its name as a tag. */
    record ByName(ServiceName service) implements Lookup {}

    /** Finds the instances that have any of the tags. A service name counts as a tag. */
    record ByTags(List<Tag> tags) implements Lookup {

        /** @throws InvalidArgument if there is no tag */
        public ByTags {
            if (tags.isEmpty()) {
                throw new InvalidArgument("serviceTags", "must contain at least one tag");
            }
            tags = List.copyOf(tags);
        }
    }

    /** Finds the instances whose tags match a concept or a statement. */
    record ByPattern(MatchQuery query) implements Lookup {}

    /** Finds the instances that meet several terms. */
    record ByQuery(InstanceQuery query) implements Lookup {}
}
