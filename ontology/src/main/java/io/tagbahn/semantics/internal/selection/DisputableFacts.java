// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.jena.graph.Triple;

/**
 * The statements whose hosts a query must know: those on which hosts can disagree, and those by which the query
 * compares providers.
 *
 * @param statements the tags of the shared statements, and of the links to their subjects
 * @param resources the IRIs of the subjects on which hosts can disagree
 * @param providers the providers whose hosts are needed even if they are not candidates of the query
 * @param compared the descriptions and the shared statements that yield each compared triple
 * @param isComplete false if a limit has left out some statements
 */
public record DisputableFacts(
        Set<String> statements,
        List<String> resources,
        Set<String> providers,
        Map<Triple, List<String>> compared,
        boolean isComplete) {

    public static final DisputableFacts NONE =
            new DisputableFacts(Set.of(), List.of(), Set.of(), Map.of(), /* isComplete= */ true);

    public boolean isEmpty() {
        return statements.isEmpty() && providers.isEmpty();
    }
}
