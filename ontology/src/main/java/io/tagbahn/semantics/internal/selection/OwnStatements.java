// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.local.PersistentMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.jena.graph.Node;

/**
 * Attributes the shared statements of one graph to the descriptions that contain them. If other hosts say something
 * else about a description's named parts, the description gets copies of those parts, under IRIs that it owns.
 * Immutable.
 *
 * @param parts the statements of each description about its named parts
 * @param links the statements of each description that lead to a named resource
 */
public record OwnStatements(
        SharedFacts shared, PersistentMap<String, List<String>> parts, PersistentMap<String, List<String>> links) {

    public List<String> of(String description) {
        return parts.getOrDefault(description, List.of());
    }

    /** Returns a description's copies of its named parts, by the name of the part. Most descriptions have none. */
    public Map<Node, Node> copiesOf(String description) {
        List<String> statements = of(description);
        if (statements.isEmpty() || !shared.disagreeWith(statements)) {
            return Map.of();
        }
        Map<Node, Node> copies = new HashMap<>();
        statements.forEach(fact -> copies.computeIfAbsent(
                shared.nameOf(fact), name -> Vocabulary.node(OwnedIri.ofCopy(description, name.getURI()))));
        return Collections.unmodifiableMap(copies);
    }
}
