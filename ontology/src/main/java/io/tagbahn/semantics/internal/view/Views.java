// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.view;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.jena.graph.Node;

/**
 * The views of one graph. Most providers are evaluated in the <em>common view</em>, which has the statements of all
 * hosts. The others each have a {@link ProviderView}. Immutable and thread-safe.
 *
 * <p>The views show all versions of a provider under its original IRI, unless the query asks about versions. Such a
 * query sees each version under its generated IRI, and reaches what others say about the original IRI through
 * {@code prov:specializationOf}.
 */
public final class Views {

    private final Versions versions;
    private final Optional<Versions> kept;
    private final List<ProviderView> hostViews;
    private final Set<Node> judgedApart;
    private final Map<Node, Node> namesOfCopies;
    private final Set<Node> twins;
    private final Map<Node, List<Node>> copiesByName = new HashMap<>();
    private final Map<Node, List<ProviderView>> byProvider = new HashMap<>();
    private final Map<Node, List<ProviderView>> byPart = new HashMap<>();

    /**
     * @param versions the versions that are shown under their original IRI
     * @param kept the versions that are shown under their generated IRI, if the query asks about versions
     * @param judgedApart the providers and versions that have host views, under their IRIs in the reasoner's graph
     * @param namesOfCopies the name of each description's copy of a named part
     * @param twins the versions that no view shows, because an equal one stands for them
     */
    public Views(
            Versions versions,
            Optional<Versions> kept,
            List<ProviderView> hostViews,
            Set<Node> judgedApart,
            Map<Node, Node> namesOfCopies,
            Set<Node> twins) {
        this.twins = twins;
        this.versions = versions;
        this.kept = kept;
        this.hostViews = hostViews;
        this.judgedApart = judgedApart;
        this.namesOfCopies = namesOfCopies;
        namesOfCopies.forEach((copy, name) ->
                copiesByName.computeIfAbsent(name, first -> new ArrayList<>()).add(copy));
        for (ProviderView view : hostViews) {
            byProvider.computeIfAbsent(view.name(), _ -> new ArrayList<>(2)).add(view);
            view.own().keySet().stream()
                    .filter(resource -> !resource.equals(view.name()))
                    .forEach(part -> byPart.computeIfAbsent(part, _ -> new ArrayList<>(2))
                            .add(view));
        }
    }

    public List<ProviderView> hostViews() {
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

    boolean isVersion(Node term) {
        Versions.Provider provider = versions.find(term);
        return provider != null && !provider.name().equals(term);
    }

    public boolean keepsGeneratedIris() {
        return kept.isPresent();
    }

    /** Returns the versions of a provider, if they keep their generated IRIs. */
    public List<Node> keptVersionsOf(Node name) {
        return kept.map(all -> all.find(name))
                .filter(provider -> provider.name().equals(name))
                .map(Versions.Provider::versions)
                .orElse(List.of());
    }

    Optional<Node> originalOf(Node keptVersion) {
        return kept.map(all -> all.find(keptVersion)).map(Versions.Provider::name);
    }

    boolean isTwin(Node term) {
        return !twins.isEmpty() && twins.contains(term);
    }

    /** Returns the host views of a provider. */
    public List<ProviderView> ofProvider(Node name) {
        return byProvider.getOrDefault(name, List.of());
    }

    /** Returns the host views that have statements of their own about a named part. */
    public List<ProviderView> withPart(Node name) {
        return byPart.getOrDefault(name, List.of());
    }

    public boolean hasParts() {
        return !byPart.isEmpty();
    }

    /** Returns the canonical term under which the views show a term of a query. */
    public Node termFor(Node written) {
        return nameOf(CanonicalTerms.of(written));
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
        return Collections.unmodifiableList(all);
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
