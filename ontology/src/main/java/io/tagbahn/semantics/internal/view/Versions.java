// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.view;

import io.tagbahn.semantics.internal.description.OwnedIri;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.jspecify.annotations.Nullable;

/** The generated IRIs of the versions of each described provider that has an absolute IRI. Immutable. */
public final class Versions {

    /** @param isStated whether an ontology or a shared statement is about its original IRI */
    public record Provider(Node name, List<Node> versions, boolean isStated) {

        /** Returns whether several subjects of the graph stand for this provider. */
        boolean isMerged() {
            return isStated || versions.size() > 1;
        }
    }

    private final Synonyms synonyms;

    /** The providers, by name and by each of their versions. */
    private final Map<Node, Provider> providers;

    private final Set<Node> merged;

    public Versions(Synonyms synonyms) {
        this(synonyms, Map.of(), Set.of());
    }

    private Versions(Synonyms synonyms, Map<Node, Provider> providers, Set<Node> merged) {
        this.synonyms = synonyms;
        this.providers = providers;
        this.merged = merged;
    }

    /**
     * Returns the versions after a change of some descriptions.
     *
     * @param graph must have the same shared triples as in all earlier calls
     */
    public Versions with(Collection<String> removed, Collection<String> added, Graph graph) {
        Map<Node, List<Node>> changed = new HashMap<>();
        removed.forEach(description -> versionsBeside(description, changed).remove(NodeFactory.createURI(description)));
        added.forEach(description -> versionsBeside(description, changed).add(NodeFactory.createURI(description)));
        Versions next = new Versions(synonyms, new HashMap<>(providers), new HashSet<>(merged));
        removed.forEach(description -> next.providers.remove(NodeFactory.createURI(description)));
        changed.forEach((name, versions) -> next.put(name, versions, graph));
        return next;
    }

    private List<Node> versionsBeside(String description, Map<Node, List<Node>> changed) {
        String original = OwnedIri.parse(description).orElseThrow().originalProvider();
        if (OwnedIri.isUnnamed(original)) {
            return new ArrayList<>();
        }
        return changed.computeIfAbsent(synonyms.nameOf(NodeFactory.createURI(original)), name -> {
            Provider known = providers.get(name);
            return new ArrayList<>(known == null ? List.of() : known.versions());
        });
    }

    private void put(Node name, List<Node> versions, Graph graph) {
        providers.remove(name);
        merged.remove(name);
        if (!versions.isEmpty()) {
            boolean isStated =
                    synonyms.spellingsOf(name).stream().anyMatch(term -> graph.contains(term, Node.ANY, Node.ANY));
            Provider provider = new Provider(name, List.copyOf(versions), isStated);
            providers.put(name, provider);
            versions.forEach(version -> providers.put(version, provider));
            if (provider.isMerged()) {
                merged.add(name);
            }
        }
    }

    public Synonyms synonyms() {
        return synonyms;
    }

    /** Returns the provider whose name or version is this term, or null. */
    public @Nullable Provider find(Node term) {
        return providers.get(term);
    }

    boolean isMerged(Node name) {
        return !merged.isEmpty() && merged.contains(name);
    }

    /** Returns the names of the providers that are {@linkplain Provider#isMerged merged}. */
    public Set<Node> merged() {
        return Collections.unmodifiableSet(merged);
    }
}
