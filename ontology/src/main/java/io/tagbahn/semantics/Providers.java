// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.annotation.Internal;
import java.util.List;
import java.util.Map;

/**
 * The result of a {@link SparqlSelector}'s query before its limit. {@link TagIndex#select} turns it into tags.
 *
 * @param iris the distinct values of {@code ?provider}, in the query's order
 * @param ranks the rank of each of them, which is equal for providers that tie
 * @param unknownTerms a warning for each IRI of the query that the graph lacks, which does not apply if the IRI is a tag
 *
 * @hidden
 */
@Internal
public record Providers(
        List<String> iris, List<Integer> ranks, Map<String, String> unknownTerms, List<String> diagnostics) {

    public static final Providers NONE = new Providers(List.of(), List.of(), Map.of(), List.of());

    public Providers first(int count) {
        return new Providers(iris.subList(0, count), ranks.subList(0, count), unknownTerms, diagnostics);
    }
}
