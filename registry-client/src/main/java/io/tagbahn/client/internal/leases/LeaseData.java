// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.leases;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Tag;
import java.util.List;

/** The content of a registration: an instance, its tags, and the generation that orders it after earlier versions. */
record LeaseData(Instance instance, List<Tag> tags, long generation) {

    LeaseData {
        tags = List.copyOf(tags);
    }

    LeaseData withGeneration(long newGeneration) {
        return new LeaseData(instance, tags, newGeneration);
    }
}
