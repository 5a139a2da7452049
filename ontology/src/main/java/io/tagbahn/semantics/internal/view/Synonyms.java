// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.view;

import java.util.List;
import java.util.Map;
import org.apache.jena.graph.Node;

/**
 * The terms that mean the same. A view shows each group under one name, so that joins and comparisons need to know
 * nothing of them. Immutable.
 */
public final class Synonyms {

    public static final Synonyms NONE = new Synonyms(Map.of(), Map.of(), /* joinsSchemes= */ false);

    private final Map<Node, List<Node>> groups;
    private final Map<Node, List<Node>> inverses;
    private final boolean joinsSchemes;

    /**
     * @param groups for each term that has equivalents, all of them, beginning with the one that a view shows
     * @param inverses for a name, the properties that state it with subject and object exchanged
     */
    public Synonyms(Map<Node, List<Node>> groups, Map<Node, List<Node>> inverses) {
        this(groups, inverses, /* joinsSchemes= */ true);
    }

    private Synonyms(Map<Node, List<Node>> groups, Map<Node, List<Node>> inverses, boolean joinsSchemes) {
        this.groups = groups;
        this.inverses = inverses;
        this.joinsSchemes = joinsSchemes;
    }

    public Node nameOf(Node term) {
        return hasOthers(term) ? spellingsOf(term).get(0) : term;
    }

    /** Returns a term and its synonyms. */
    public List<Node> spellingsOf(Node term) {
        List<Node> group = groups.isEmpty() || !term.isURI() ? null : groups.get(term);
        return group != null ? group : joinsSchemes ? SchemaOrg.spellingsOf(term) : List.of(term);
    }

    boolean hasOthers(Node term) {
        return term.isURI()
                && ((!groups.isEmpty() && groups.containsKey(term)) || (joinsSchemes && SchemaOrg.isTerm(term)));
    }

    public Map<Node, List<Node>> inverses() {
        return inverses;
    }
}
