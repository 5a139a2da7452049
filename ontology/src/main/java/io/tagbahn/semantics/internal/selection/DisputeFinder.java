// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.axioms.TagTriples;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.NamedParts;
import io.tagbahn.semantics.internal.local.FactGroups;
import io.tagbahn.semantics.internal.query.ProviderQuery;
import io.tagbahn.semantics.internal.view.Synonyms;
import io.tagbahn.semantics.internal.view.Versions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.vocabulary.RDF;

/** Decides which statements need their hosts to be known, and finds the {@link Disputes} among those. Thread-safe. */
final class DisputeFinder {

    /** The most statements whose hosts one query needs. */
    static final int STATEMENTS_MAX = 5_000;

    /** A resource with more links, such as a currency, counts as linked by every host. */
    private static final int LINKS_MAX = 100;

    private static final int QUERIES_MAX = 100;

    private final Graph graph;
    private final OwnStatements own;
    private final SharedFacts shared;
    private final Versions versions;
    private final Premises premises;
    private final Twins twins;

    private final Set<Node> namedParts = new HashSet<>();

    /** The resources on which hosts can disagree. */
    private final List<Node> disputableResources;

    /** For each of those resources, the tags that may link it to a provider. */
    private final Map<Node, List<String>> links = new HashMap<>();

    private final Map<String, DisputableFacts> byQuery = new ConcurrentHashMap<>();

    DisputeFinder(Graph graph, OwnStatements own, Versions versions, Premises premises) {
        this.graph = graph;
        this.premises = premises;
        this.twins = new Twins(graph, own);
        this.own = own;
        this.shared = own.shared();
        this.versions = versions;
        Set<Node> agreed = agreedParts();
        this.disputableResources = shared.resources().stream()
                .filter(resource -> versions.find(resource) != null
                        || (!agreed.contains(resource)
                                && (namedParts.contains(resource)
                                        || shared.about(resource).size() > 1)))
                .sorted(Comparator.comparing(Node::getURI))
                .toList();
        if (!disputableResources.isEmpty()) {
            findLinks();
        }
    }

    private void findLinks() {
        disputableResources.forEach(resource -> links.put(resource, new ArrayList<>()));
        Consumer<String> add =
                link -> Optional.ofNullable(links.get(targetOf(link))).ifPresent(all -> all.add(link));
        own.links().forEach((_, ofDescription) -> ofDescription.forEach(add));
        shared.all().stream().filter(NamedParts::isLink).forEach(add);
        // A part may also lead to its provider, which is known by its type.
        links.forEach((resource, all) -> shared.about(resource).stream()
                .filter(NamedParts::isLink)
                .flatMap(link -> shared.about(targetOf(link)).stream())
                .filter(NamedParts::isType)
                .forEach(all::add));
    }

    private Node targetOf(String link) {
        return versions.synonyms()
                .nameOf(Vocabulary.node(NamedParts.objectOf(link).orElseThrow()));
    }

    Twins twins() {
        return twins;
    }

    /**
     * Collects the {@link #namedParts}, and returns those that cannot be disputed: one description has all statements
     * about them, and no tag outside a description links to them.
     */
    private Set<Node> agreedParts() {
        Set<String> described = new HashSet<>();
        Set<Node> agreed = new HashSet<>();
        own.parts().forEach((description, statements) -> {
            described.addAll(statements);
            statements.stream()
                    .collect(Collectors.groupingBy(shared::nameOf, Collectors.toSet()))
                    .forEach((part, stated) -> {
                        namedParts.add(part);
                        if (stated.size() >= shared.readAbout(part).size() && stated.containsAll(shared.about(part))) {
                            agreed.add(part);
                        }
                    });
        });
        if (!agreed.isEmpty()) {
            shared.resources().stream()
                    .flatMap(resource -> shared.readAbout(resource).stream())
                    .filter(fact -> !described.contains(fact))
                    .flatMap(fact -> NamedParts.objectOf(fact).stream())
                    .forEach(object -> agreed.remove(versions.synonyms().nameOf(Vocabulary.node(object))));
        }
        return agreed;
    }

    private boolean hasOneValueEach(Node resource) {
        List<String> statements = shared.readAbout(resource);
        return statements.stream().map(TagTriples::predicateOf).distinct().count() == statements.size();
    }

    DisputableFacts disputable(SparqlSelector selector) {
        if (disputableResources.isEmpty() && !selector.query().mayCompare()) {
            return DisputableFacts.NONE;
        }
        if (byQuery.size() >= QUERIES_MAX) {
            byQuery.clear();
        }
        return byQuery.computeIfAbsent(selector.text(), _ -> disputable(selector.query()));
    }

    /** Returns whether a pattern, with any values, matches a statement about a resource. */
    private boolean reads(Triple pattern, Node resource) {
        Synonyms synonyms = versions.synonyms();
        Node predicate = pattern.getPredicate().isURI() ? synonyms.nameOf(pattern.getPredicate()) : Node.ANY;
        Node object = pattern.getObject().isURI() && predicate.equals(RDF.Nodes.type) ? pattern.getObject() : Node.ANY;
        return synonyms.spellingsOf(resource).stream()
                .anyMatch(subject -> predicatesOf(predicate)
                        .anyMatch(link -> synonyms.spellingsOf(object).stream()
                                .anyMatch(value -> graph.contains(subject, link, value))));
    }

    private DisputableFacts disputable(ProviderQuery query) {
        // Any pattern may match what a version of a provider states, which must not count for its other hosts.
        List<Node> read = disputableResources.stream()
                .filter(resource -> versions.find(resource) != null
                        || query.patterns().stream().anyMatch(pattern -> reads(pattern, resource)))
                .toList();
        boolean fits = read.stream()
                        .mapToInt(resource -> shared.readAbout(resource).size())
                        .sum()
                <= STATEMENTS_MAX;
        Set<String> statements = new LinkedHashSet<>();
        Set<Node> resources = new LinkedHashSet<>();
        Set<String> providers = new HashSet<>();
        for (Node resource : read) {
            Versions.Provider described = versions.find(resource);
            if (fits
                    || ((described != null || !hasOneValueEach(resource))
                            && statements.size() + shared.readAbout(resource).size() <= STATEMENTS_MAX)) {
                resources.add(resource);
                statements.addAll(shared.about(resource));
                Stream.ofNullable(described)
                        .flatMap(provider -> provider.versions().stream())
                        .forEach(version -> providers.add(version.getURI()));
            }
        }
        resources.stream().map(this::linksOf).forEach(some -> {
            if (some.size() <= LINKS_MAX && statements.size() + some.size() <= STATEMENTS_MAX) {
                statements.addAll(some);
            }
        });
        own.parts().forEach((description, parts) -> {
            if (!resources.isEmpty() && parts.stream().map(shared::nameOf).anyMatch(resources::contains)) {
                providers.add(description);
            }
        });
        Map<Triple, List<String>> compared = sourcesOf(query.compared(this::overlap));
        Set<String> sources = compared.values().stream().flatMap(List::stream).collect(Collectors.toSet());
        boolean knowsRivals = sources.size() <= STATEMENTS_MAX;
        for (String source : knowsRivals ? sources : Set.<String>of()) {
            boolean isStatement = source.startsWith("<");
            (isStatement ? statements : providers).add(source);
            if (isStatement && shared.about(shared.nameOf(source)).stream().anyMatch(NamedParts::isType)) {
                providers.add(shared.nameOf(source).getURI());
            }
        }
        return new DisputableFacts(
                statements,
                resources.stream().map(Node::getURI).toList(),
                providers,
                knowsRivals ? compared : Map.of(),
                fits && knowsRivals);
    }

    private boolean overlap(Node oneClass, Node otherClass) {
        Triple hasOther = Triple.create(Node.ANY, RDF.Nodes.type, otherClass);
        return versions.synonyms().spellingsOf(oneClass).stream()
                .flatMap(type -> graph.stream(Node.ANY, RDF.Nodes.type, type))
                .anyMatch(typed -> reads(hasOther, typed.getSubject()));
    }

    private List<String> linksOf(Node resource) {
        return links.getOrDefault(resource, List.of());
    }

    /**
     * Returns the description or the shared statements that yield each triple that matches a pattern, unless an
     * ontology yields it.
     */
    private Map<Triple, List<String>> sourcesOf(Set<Triple> patterns) {
        Synonyms synonyms = versions.synonyms();
        Map<Triple, List<String>> sources = new HashMap<>();
        Set<Triple> ofShared = new HashSet<>();
        for (Triple pattern : patterns) {
            predicatesOf(synonyms.nameOf(pattern.getPredicate()))
                    .flatMap(link -> synonyms.spellingsOf(pattern.getObject()).stream()
                            .flatMap(object -> graph.stream(Node.ANY, link, object)))
                    .forEach(triple -> FactGroups.ownerOf(triple.getSubject())
                            .ifPresentOrElse(owner -> sources.put(triple, List.of(owner)), () -> ofShared.add(triple)));
        }
        for (Node subject :
                ofShared.stream().map(Triple::getSubject).filter(Node::isURI).collect(Collectors.toSet())) {
            for (String statement : shared.readAbout(synonyms.nameOf(subject))) {
                premises.hierarchy()
                        .implied(TagTriples.tripleOf(statement))
                        .filter(ofShared::contains)
                        .forEach(triple -> sources.computeIfAbsent(triple, _ -> new ArrayList<>(1))
                                .add(statement));
            }
            premises.factsAbout(subject).stream()
                    .flatMap(premises.hierarchy()::implied)
                    .forEach(sources::remove);
        }
        return sources;
    }

    /** Returns the spellings of a predicate and of its inverses. */
    private Stream<Node> predicatesOf(Node name) {
        Synonyms synonyms = versions.synonyms();
        return Stream.concat(Stream.of(name), synonyms.inverses().getOrDefault(name, List.of()).stream())
                .flatMap(predicate -> synonyms.spellingsOf(predicate).stream());
    }

    /**
     * Returns whether hosts may disagree on a resource. Usually they do not, because all statements about it have the
     * same hosts.
     */
    private boolean isContested(Node resource, Map<String, Set<InstanceId>> hostsByStatement) {
        List<String> statements = shared.about(resource);
        Set<InstanceId> ofFirst = hostsByStatement.get(statements.getFirst());
        return ofFirst != null
                && (versions.find(resource) != null
                        || namedParts.contains(resource)
                        || statements.stream().anyMatch(statement -> !ofFirst.equals(hostsByStatement.get(statement))));
    }

    Disputes find(
            Map<String, Set<InstanceId>> hostsByStatement,
            Map<String, Set<InstanceId>> hostsByProvider,
            Map<InstanceId, ServiceName> services,
            Set<String> drained) {
        return new DisputeSearch(own, versions, hostsByStatement, hostsByProvider, services)
                .find(
                        disputableResources.stream()
                                .filter(resource -> isContested(resource, hostsByStatement))
                                .collect(Collectors.toMap(resource -> resource, this::linksOf)),
                        drained.stream()
                                .filter(source -> !hasLiveTwin(source, drained))
                                .collect(Collectors.toSet()));
    }

    /**
     * Returns whether another version of the provider says the same and can take calls. Draining this version then
     * changes no answer, so the queries need not run again.
     */
    private boolean hasLiveTwin(String source, Set<String> drained) {
        Versions.Provider provider = source.startsWith("<") ? null : versions.find(Vocabulary.node(source));
        return provider != null
                && provider.versions().stream().anyMatch(version -> !drained.contains(version.getURI()))
                && twins.agree(provider);
    }
}
