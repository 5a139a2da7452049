// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal;

import io.tagbahn.model.InstanceId;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.description.NamedParts;
import io.tagbahn.semantics.internal.view.Synonyms;
import io.tagbahn.semantics.internal.view.Versions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.vocabulary.RDF;

/** Decides which statements need their hosts to be known, and finds the {@link Disputes} among those hosts. Thread-safe. */
final class DisputeFinder {

    /** The most statements whose hosts one query needs. */
    static final int STATEMENTS_MAX = 5_000;

    private static final int QUERIES_MAX = 100;

    private final Graph graph;
    private final OwnStatements own;
    private final SharedFacts shared;
    private final Versions versions;

    private final Set<Node> named = new HashSet<>();

    /** The resources on which hosts can disagree. */
    private final List<Node> open;

    private final Map<String, DisputableFacts> byQuery = new ConcurrentHashMap<>();

    DisputeFinder(Graph graph, OwnStatements own, Versions versions) {
        this.graph = graph;
        this.own = own;
        this.shared = own.shared();
        this.versions = versions;
        Set<Node> agreed = agreedParts();
        this.open = shared.resources().stream()
                .filter(resource -> versions.find(resource) != null
                        || (!agreed.contains(resource)
                                && (named.contains(resource)
                                        || shared.about(resource).size() > 1)))
                .sorted(Comparator.comparing(Node::getURI))
                .toList();
    }

    /** Collects the {@link #named} parts. Returns those of which one description has all statements, and to which no plain tag leads. */
    private Set<Node> agreedParts() {
        Set<String> described = new HashSet<>();
        Set<Node> agreed = new HashSet<>();
        own.parts().forEach((description, statements) -> {
            described.addAll(statements);
            statements.stream()
                    .collect(Collectors.groupingBy(shared::nameOf, Collectors.toSet()))
                    .forEach((part, stated) -> {
                        named.add(part);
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
        return statements.stream().map(FactInput::predicateOf).distinct().count() == statements.size();
    }

    DisputableFacts disputable(SparqlSelector selector) {
        if (open.isEmpty()) {
            return DisputableFacts.NONE;
        }
        if (byQuery.size() >= QUERIES_MAX) {
            byQuery.clear();
        }
        return byQuery.computeIfAbsent(
                selector.text(), text -> disputable(selector.query().patterns()));
    }

    /** Returns whether a pattern, with any values, matches a statement about a resource. */
    private boolean reads(Triple pattern, Node resource) {
        Synonyms synonyms = versions.synonyms();
        Node predicate = pattern.getPredicate().isURI() ? synonyms.nameOf(pattern.getPredicate()) : Node.ANY;
        Node object = pattern.getObject().isURI() && predicate.equals(RDF.Nodes.type) ? pattern.getObject() : Node.ANY;
        List<Node> predicates = new ArrayList<>(synonyms.inverses().getOrDefault(predicate, List.of()));
        predicates.add(predicate);
        return synonyms.spellingsOf(resource).stream()
                .anyMatch(subject -> predicates.stream()
                        .flatMap(name -> synonyms.spellingsOf(name).stream())
                        .anyMatch(link -> synonyms.spellingsOf(object).stream()
                                .anyMatch(value -> graph.contains(subject, link, value))));
    }

    private DisputableFacts disputable(List<Triple> patterns) {
        // Any pattern may match what a version of a provider states, which must not count for its other hosts.
        List<Node> read = open.stream()
                .filter(resource -> versions.find(resource) != null
                        || patterns.stream().anyMatch(pattern -> reads(pattern, resource)))
                .toList();
        DisputableFacts all = within(read);
        return all.isComplete()
                ? all
                : within(read.stream()
                        .filter(resource -> versions.find(resource) != null || !hasOneValueEach(resource))
                        .toList());
    }

    /** Returns the statements about as many resources as the limit allows. */
    private DisputableFacts within(List<Node> wanted) {
        Set<String> statements = new LinkedHashSet<>();
        List<String> resources = new ArrayList<>();
        for (Node resource : wanted) {
            if (statements.size() + shared.readAbout(resource).size() <= STATEMENTS_MAX) {
                resources.add(resource.getURI());
                statements.addAll(shared.about(resource));
            }
        }
        return new DisputableFacts(statements, resources, resources.size() == wanted.size());
    }

    /** Returns the statements about resources on which hosts may really disagree. Usually all statements have the same hosts. */
    private Set<String> contested(Map<String, Set<InstanceId>> hostsByStatement) {
        Set<String> contested = new HashSet<>();
        for (Node resource : open) {
            List<String> statements = shared.about(resource);
            Set<InstanceId> ofFirst = hostsByStatement.get(statements.get(0));
            if (versions.find(resource) != null
                    || named.contains(resource)
                    || statements.stream()
                            .anyMatch(statement -> !Objects.equals(ofFirst, hostsByStatement.get(statement)))) {
                statements.stream().filter(hostsByStatement::containsKey).forEach(contested::add);
            }
        }
        return contested;
    }

    Disputes find(Map<String, Set<InstanceId>> hostsByStatement, Map<String, Set<InstanceId>> hostsByProvider) {
        Set<String> contested = contested(hostsByStatement);
        if (contested.isEmpty()) {
            return Disputes.NONE;
        }
        Map<InstanceId, List<String>> statementsByHost = new HashMap<>();
        contested.forEach(statement -> hostsByStatement
                .getOrDefault(statement, Set.of())
                .forEach(host -> statementsByHost
                        .computeIfAbsent(host, first -> new ArrayList<>())
                        .add(statement)));
        Map<Node, Set<String>> known = shared.byResource(contested);
        Map<String, Set<Disputes.Group>> groups = new HashMap<>();
        Map<Node, List<String>> statements = new HashMap<>();
        hostsByProvider.forEach((provider, hosts) -> {
            Map<InstanceId, Map<Node, Set<String>>> stated = new HashMap<>();
            hosts.forEach(host -> stated.put(host, shared.byResource(statementsByHost.getOrDefault(host, List.of()))));
            Set<Node> disputed = disputedAmong(stated, shared.byResource(own.of(provider)), known);
            if (!disputed.isEmpty()) {
                disputed.forEach(resource -> statements.computeIfAbsent(
                        resource,
                        first -> known.getOrDefault(resource, Set.of()).stream()
                                .sorted()
                                .toList()));
                groups.put(provider, groupsOf(stated, disputed));
            }
        });
        return groups.isEmpty() ? Disputes.NONE : new Disputes(groups, statements);
    }

    /** A resource is disputed if neither the common view nor that of the description shows a host what it states. */
    private Set<Node> disputedAmong(
            Map<InstanceId, Map<Node, Set<String>>> stated,
            Map<Node, Set<String>> described,
            Map<Node, Set<String>> known) {
        Set<Node> disputed = new HashSet<>();
        stated.values()
                .forEach(ofHost -> ofHost.forEach((resource, statements) -> {
                    Set<String> inDescription = described.get(resource);
                    if (inDescription != null
                            ? !inDescription.containsAll(statements)
                            : versions.find(resource) != null || !statements.equals(known.get(resource))) {
                        disputed.add(resource);
                    }
                }));
        return disputed;
    }

    private Set<Disputes.Group> groupsOf(Map<InstanceId, Map<Node, Set<String>>> stated, Set<Node> disputed) {
        Map<Map<Node, Set<String>>, Set<InstanceId>> byStatements = new HashMap<>();
        stated.forEach((host, ofHost) -> {
            ofHost.keySet().retainAll(disputed);
            byStatements.computeIfAbsent(ofHost, first -> new HashSet<>()).add(host);
        });
        List<String> contested = byStatements.keySet().stream()
                .flatMap(ofGroup -> flatten(ofGroup).stream())
                .toList();
        return byStatements.entrySet().stream()
                .map(group -> new Disputes.Group(
                        group.getKey(),
                        new HostGroup(group.getValue(), HostGroup.Condition.of(contested, flatten(group.getKey())))))
                .collect(Collectors.toSet());
    }

    private static List<String> flatten(Map<Node, Set<String>> statements) {
        return statements.values().stream().flatMap(Set::stream).toList();
    }
}
