// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.semantics.internal.axioms.TagTriples;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.view.ProviderView;
import io.tagbahn.semantics.internal.view.ProviderView.Own;
import io.tagbahn.semantics.internal.view.Synonyms;
import io.tagbahn.semantics.internal.view.Versions;
import io.tagbahn.semantics.internal.view.Views;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;

/**
 * Builds the {@link Views} of a graph. Each view hides the other versions of its provider and the other copies of its
 * named parts, as far as the descriptions and the {@link DisputeSearch} identify them. Immutable once constructed.
 */
final class HostViews {

    /** The provider and the hosts that a view's result stands for, if these are only some of the provider's hosts. */
    record Selected(String provider, HostGroup hosts) {}

    private final Graph graph;
    private final Premises premises;
    private final Versions versions;
    private final Synonyms synonyms;
    private final Disputes disputes;
    private final Optional<Versions> kept;
    private final Map<Node, ProviderView> byProvider = new HashMap<>();
    private final Map<Node, Node> namesOfCopies = new HashMap<>();
    private final Map<Node, Selected> groups = new HashMap<>();

    /** By resource, the triples that no statement with known hosts explains. They count for all hosts. */
    private final Map<Node, List<Triple>> common = new HashMap<>();

    private final Views views;

    HostViews(
            FactGraph.Contents contents,
            Premises premises,
            Disputes disputes,
            Twins twins,
            boolean keepsGeneratedIris) {
        OwnStatements own = contents.own();
        this.graph = contents.graph();
        this.premises = premises;
        this.synonyms = contents.versions().synonyms();
        this.versions = keepsGeneratedIris ? new Versions(synonyms) : contents.versions();
        this.kept = Optional.of(contents.versions()).filter(all -> keepsGeneratedIris);
        this.disputes = disputes;
        Set<Node> hidden = new HashSet<>();
        for (Node name : versions.merged()) {
            List<Node> all = versionsOf(name);
            boolean hasSharedFacts = !own.shared().readAbout(name).isEmpty();
            if (!hasSharedFacts
                    && twins.agree(Objects.requireNonNull(versions.find(name)))
                    && all.stream().noneMatch(version -> disputes.groups().containsKey(version.getURI()))) {
                hidden.addAll(all.subList(1, all.size()));
            } else if (all.size() > 1 || hasSharedFacts) {
                all.forEach(version -> byProvider.put(version, viewOf(version)));
            }
        }
        own.parts().forEach((description, statements) -> {
            if (contents.descriptions().containsKey(description)) {
                addNamedParts(Vocabulary.node(description), own);
            }
        });
        List<ProviderView> all = new ArrayList<>();
        Set<Node> judgedApart = new HashSet<>(byProvider.keySet());
        disputes.groups().forEach((iri, ofProvider) -> {
            Node provider = Vocabulary.node(iri);
            ProviderView base = Optional.ofNullable(byProvider.remove(provider))
                    .filter(view -> OwnedIri.parse(iri).isPresent())
                    .orElseGet(() -> viewOf(provider));
            judgedApart.add(provider);
            ofProvider.forEach(group -> all.add(viewOf(base, iri, group)));
        });
        all.addAll(byProvider.values());
        this.views = new Views(versions, kept, all, judgedApart, namesOfCopies, hidden);
    }

    Views views() {
        return views;
    }

    Optional<Selected> groupOf(Node result) {
        return groups.isEmpty() ? Optional.empty() : Optional.ofNullable(groups.get(result));
    }

    private List<Node> versionsOf(Node name) {
        Versions.Provider provider = versions.find(name);
        return provider == null ? List.of() : provider.versions();
    }

    /** Returns the view of a provider whose hosts make no statement but those of its description, if it has one. */
    private ProviderView viewOf(Node provider) {
        Versions.Provider described = versions.find(provider);
        if (described == null || described.name().equals(provider)) {
            return new ProviderView(synonyms.nameOf(provider), provider, new HashMap<>());
        }
        Node name = described.name();
        return new ProviderView(name, provider, new HashMap<>(Map.of(name, ownAs(name, List.of(provider)))));
    }

    /**
     * Returns what a view shows of a resource. The axioms about it count only if an ontology describes it, because
     * rules may conclude an axiom from another host's facts.
     */
    private Own ownAs(Node name, List<Node> subjects) {
        return new Own(
                subjects,
                List.of(),
                synonyms.spellingsOf(name).stream()
                        .anyMatch(term -> premises.stated().mentions(term.getURI())));
    }

    private void addNamedParts(Node version, OwnStatements own) {
        Map<Node, Own> parts = new HashMap<>();
        own.copiesOf(version.getURI()).forEach((name, copy) -> {
            namesOfCopies.put(copy, name);
            parts.put(
                    name,
                    ownAs(
                            name,
                            Stream.concat(Stream.of(copy), versionsOf(name).stream())
                                    .toList()));
        });
        if (!parts.isEmpty()) {
            byProvider.computeIfAbsent(version, this::viewOf).own().putAll(parts);
        }
        // In the common view, a part with many copies would give the original IRI a row for each combination of their
        // values.
        Versions.Provider provider = versions.find(version);
        if (!parts.isEmpty() && provider != null && provider.isStated()) {
            Node name = provider.name();
            byProvider.put(
                    name,
                    new ProviderView(
                            name,
                            name,
                            Map.of(name, new Own(synonyms.spellingsOf(name), List.of(), /* hasAxioms= */ false))));
        }
    }

    private ProviderView viewOf(ProviderView base, String provider, Disputes.Group group) {
        Map<Node, Own> own = new HashMap<>(base.own());
        Optional<Node> original = kept.map(all -> all.find(base.name()))
                .map(Versions.Provider::name)
                .filter(name -> !name.equals(base.name()));
        group.stated().forEach((resource, statements) -> {
            Own described = own.get(resource);
            // Keep only the description's own subjects, because the original IRI has the statements of all hosts.
            List<Node> subjects = described == null
                    ? resource.equals(base.name()) ? List.of() : versionsOf(resource)
                    : described.subjects().stream()
                            .filter(subject -> OwnedIri.parse(subject.getURI()).isPresent())
                            .toList();
            // What rules conclude about the original IRI of a copied part may come from any copy.
            boolean isCopy = described != null && group.hosts().isEmpty() && !resource.equals(base.name());
            Set<Triple> triples =
                    new LinkedHashSet<>(isCopy ? List.of() : common.computeIfAbsent(resource, this::commonTriples));
            implied(statements).filter(graph::contains).forEach(triples::add);
            if (original.filter(resource::equals).isPresent()) {
                // Attach the triples to the version. Its link to the original IRI still leads to the statements of all
                // hosts.
                List<Triple> ofVersion = triples.stream()
                        .map(triple -> Triple.create(base.name(), triple.getPredicate(), triple.getObject()))
                        .toList();
                own.put(base.name(), new Own(List.of(base.name()), ofVersion, /* hasAxioms= */ false));
            } else {
                own.put(
                        resource,
                        new Own(subjects, List.copyOf(triples), described != null && isCopy && described.hasAxioms()));
            }
        });
        HostGroup hosts = group.hosts().orElse(null);
        if (hosts == null) {
            return new ProviderView(base.name(), base.result(), own);
        }
        String identity = provider + " " + hosts.condition() + " "
                + group.stated().keySet().stream().map(Node::getURI).sorted().toList();
        Node result = Vocabulary.node(OwnedIri.ofGroup(provider, identity));
        groups.put(result, new Selected(provider, hosts));
        return new ProviderView(base.name(), result, own);
    }

    private List<Triple> commonTriples(Node resource) {
        Set<Triple> explained = implied(disputes.statements().getOrDefault(resource, List.of()))
                .collect(Collectors.toCollection(HashSet::new));
        List<Triple> triples = new ArrayList<>();
        for (Node subject : synonyms.spellingsOf(resource)) {
            graph.find(subject, Node.ANY, Node.ANY)
                    .filterDrop(explained::contains)
                    .forEach(triples::add);
            premises.factsAbout(subject).stream()
                    .flatMap(premises.hierarchy()::implied)
                    .filter(graph::contains)
                    .forEach(triples::add);
        }
        return triples;
    }

    private Stream<Triple> implied(Collection<String> statements) {
        return statements.stream().map(TagTriples::tripleOf).flatMap(premises.hierarchy()::implied);
    }
}
