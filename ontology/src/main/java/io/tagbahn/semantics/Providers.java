// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.Instance;
import java.util.List;
import java.util.Map;

/**
 * The result of a {@link SparqlSelector}'s query before its limit. {@link TagIndex#select} turns it into tags.
 *
 * @param iris the values of {@code ?provider}, in the query's order; one is repeated only for another group of its hosts
 * @param ranks the rank of each of them, which is equal for providers that tie
 * @param unknownTerms a warning for each IRI of the query that the graph lacks, which does not apply if the IRI is a tag
 * @param groups by position, for the providers of which only some hosts are selected there
 *
 * @hidden
 */
@Internal
public record Providers(
        List<String> iris,
        List<Integer> ranks,
        Map<String, String> unknownTerms,
        List<String> diagnostics,
        Map<Integer, HostGroup> groups) {

    public static final Providers NONE = new Providers(List.of(), List.of(), Map.of(), List.of(), Map.of());

    public Providers first(int count) {
        return new Providers(iris.subList(0, count), ranks.subList(0, count), unknownTerms, diagnostics, groups);
    }

    /** Returns whether a host of the provider at a position is selected there. */
    public boolean admits(int position, Instance host) {
        HostGroup group = groups.isEmpty() ? null : groups.get(position);
        return group == null || group.hosts().contains(host.id());
    }
}
