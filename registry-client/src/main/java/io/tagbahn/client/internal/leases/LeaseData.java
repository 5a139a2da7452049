// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.leases;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagsWithAxioms;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The content of a registration: an instance, its tags, and the generation that orders it after earlier versions. */
record LeaseData(Instance instance, List<Tag> tags, long generation) {

    LeaseData {
        tags = TagsWithAxioms.copyOf(tags);
    }

    boolean mayShareAddressWith(LeaseData other) {
        return instance.host().equals(other.instance.host())
                && (instance.port() == other.instance.port()
                        || !instance.namedPorts().isEmpty()
                        || !other.instance.namedPorts().isEmpty());
    }

    /** Returns whether the tags of both leave out the same axioms, or none. */
    boolean hasAxiomsOf(LeaseData other) {
        return TagsWithAxioms.documentOf(tags).equals(TagsWithAxioms.documentOf(other.tags));
    }

    boolean hasStatementsOf(LeaseData other) {
        return statements().equals(other.statements());
    }

    private Set<Tag> statements() {
        return tags.stream().filter(Statement.class::isInstance).collect(Collectors.toSet());
    }

    LeaseData withoutAxioms() {
        return new LeaseData(instance, List.copyOf(tags), generation);
    }

    LeaseData withGeneration(long newGeneration) {
        return new LeaseData(instance, tags, newGeneration);
    }
}
