// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.view;

import io.tagbahn.annotation.Internal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.jena.graph.Node;

/**
 * The views of one graph. Most providers are judged in the <em>common view</em>, which has the statements of all hosts. The others each
 * have a {@link HostView}. Immutable and thread-safe.
 *
 * @hidden
 */
@Internal
public final class Views {

    private final Versions versions;
    private final List<HostView> hostViews;
    private final Set<Node> judgedApart;
    private final Map<Node, Node> namesOfCopies;
    private final Map<Node, List<Node>> copiesByName = new HashMap<>();

    /**
     * @param judgedApart the providers and versions that have host views, under their IRIs in the reasoner's graph
     * @param namesOfCopies the name of each description's copy of a named part
     */
    public Views(Versions versions, List<HostView> hostViews, Set<Node> judgedApart, Map<Node, Node> namesOfCopies) {
        this.versions = versions;
        this.hostViews = hostViews;
        this.judgedApart = judgedApart;
        this.namesOfCopies = namesOfCopies;
        namesOfCopies.forEach((copy, name) ->
                copiesByName.computeIfAbsent(name, first -> new ArrayList<>()).add(copy));
    }

    public List<HostView> hostViews() {
        return hostViews;
    }

    Versions versions() {
        return versions;
    }

    public Synonyms synonyms() {
        return versions.synonyms();
    }

    /** Returns the term under which a view shows a term of the reasoner's graph. */
    public Node nameOf(Node term) {
        if (!term.isURI()) {
            return term;
        }
        Versions.Provider provider = versions.find(term);
        if (provider != null) {
            return provider.name();
        }
        return isCopy(term)
                ? namesOfCopies.getOrDefault(term, term)
                : synonyms().nameOf(term);
    }

    boolean isCopy(Node term) {
        return !namesOfCopies.isEmpty() && namesOfCopies.containsKey(term);
    }

    List<Node> copiesOf(Node name) {
        return copiesByName.getOrDefault(name, List.of());
    }

    public boolean isVersion(Node term) {
        Versions.Provider provider = versions.find(term);
        return provider != null && !provider.name().equals(term);
    }

    /** Returns whether a term is the generated IRI of a version that the common view does not judge. */
    public boolean isVersionApart(Node term) {
        return judgedApart.contains(term) && isVersion(term);
    }

    /** Returns what a term of a query stands for. A version that is judged apart keeps its IRI, so that it equals no other version. */
    public Node termFor(Node written) {
        return isVersionApart(written) ? written : nameOf(SchemaOrg.withStandardDate(written));
    }

    /** Returns the terms whose hosts a value of {@code ?provider} may select in any view. */
    public List<Node> providersOf(Node name) {
        Versions.Provider provider = versions.find(name);
        if (provider == null) {
            // A lookup finds the hosts of equivalent terms by itself.
            return synonyms().hasOthers(name) ? SchemaOrg.spellingsOf(name) : List.of(name);
        } else if (!provider.name().equals(name)) {
            return List.of(name);
        } else if (!provider.isStated()) {
            return provider.versions();
        }
        List<Node> all = new ArrayList<>(provider.versions());
        all.add(name);
        return all;
    }

    /** Like {@link #providersOf}, for a row of the common view. */
    public List<Node> commonProvidersOf(Node name) {
        List<Node> all = providersOf(name);
        if (judgedApart.isEmpty()) {
            return all;
        }
        List<Node> common = new ArrayList<>(all);
        common.removeIf(judgedApart::contains);
        return common;
    }
}
