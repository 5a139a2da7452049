// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.internal.axioms.TagTriples;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.NamedParts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.view.Versions;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;

/**
 * Decides which shared statements count for each host. If a host describes a resource, the statements of its rivals
 * about that resource are hidden from it. Its rivals are the other versions of its provider, and the hosts with a
 * {@linkplain PartClaim copy} of that part.
 *
 * <p>The tags of a new host arrive one by one, so at first only its service may show that it is a rival. The statements
 * of all hosts of one service are therefore pooled. Used by one thread.
 */
final class DisputeSearch {

    private final OwnStatements own;
    private final Versions versions;
    private final Map<String, Set<InstanceId>> hostsByStatement;
    private final Map<String, Set<InstanceId>> hostsByProvider;
    private final Map<InstanceId, ServiceName> services;
    private final Map<InstanceId, Set<String>> tagsByHost = new HashMap<>();

    /** The statements whose hosts are known, about each contested resource. */
    private final Map<Node, Set<String>> known = new HashMap<>();

    /**
     * What each service states about those resources. The services are grouped, so that many copies of one file take
     * one comparison.
     */
    private final Map<Node, Map<PartClaim, Map<ServiceName, Set<String>>>> authors = new HashMap<>();

    /**
     * The statements about each part that a service's descriptions have, but that the reasoner does not read. They may
     * be newer than the graph.
     */
    private final Map<Node, Map<ServiceName, Set<String>>> unread = new HashMap<>();

    private final Map<Node, Set<InstanceId>> hostsByName = new HashMap<>();

    DisputeSearch(
            OwnStatements own,
            Versions versions,
            Map<String, Set<InstanceId>> hostsByStatement,
            Map<String, Set<InstanceId>> hostsByProvider,
            Map<InstanceId, ServiceName> services) {
        this.services = services;
        this.own = own;
        this.versions = versions;
        this.hostsByStatement = hostsByStatement;
        this.hostsByProvider = hostsByProvider;
    }

    /** @param contested the resources on which hosts may disagree, each with the tags that may link it to a provider */
    Disputes find(Map<Node, List<String>> contested, Set<String> drained) {
        hostsByProvider.forEach((provider, hosts) -> own.of(provider).stream()
                .filter(tag -> !own.shared().isRead(tag))
                .forEach(tag -> hosts.forEach(
                        host -> unread.computeIfAbsent(own.shared().nameOf(tag), _ -> new HashMap<>())
                                .computeIfAbsent(services.get(host), _ -> new HashSet<>())
                                .add(tag))));
        contested.forEach(this::readAuthors);
        Map<String, Set<Disputes.Group>> groups = new HashMap<>();
        if (!contested.isEmpty()) {
            hostsByProvider.forEach((provider, hosts) -> hostsByName
                    .computeIfAbsent(nameOf(provider), _ -> new HashSet<>())
                    .addAll(hosts));
            hostsByProvider.forEach((provider, hosts) -> groups.put(provider, groupsOf(provider, hosts)));
            groups.values().removeIf(Set::isEmpty);
        }
        Map<Node, List<String>> statements = groups.values().stream()
                .flatMap(Set::stream)
                .flatMap(group -> group.stated().keySet().stream())
                .distinct()
                .collect(Collectors.toMap(
                        resource -> resource,
                        resource -> knownAbout(resource).stream().sorted().toList()));
        return new Disputes(groups, statements, drained);
    }

    private void readAuthors(Node resource, List<String> links) {
        List<String> statements = own.shared().about(resource);
        Map<ServiceName, Set<String>> byService = unread.computeIfAbsent(resource, _ -> new HashMap<>());
        Stream.concat(statements.stream(), links.stream())
                .forEach(tag -> hostsOf(tag).forEach(host -> {
                    tagsByHost.computeIfAbsent(host, _ -> new HashSet<>()).add(tag);
                    byService
                            .computeIfAbsent(services.get(host), _ -> new HashSet<>())
                            .add(tag);
                }));
        // If the limit has left out some links, any host may have made them.
        boolean lacksLinks = !hostsByStatement.keySet().containsAll(links);
        Map<PartClaim, Map<ServiceName, Set<String>>> byClaim = new HashMap<>();
        byService.forEach((service, tags) -> {
            PartClaim claim = claimOf(resource, tags);
            byClaim.computeIfAbsent(
                            new PartClaim(claim.properties(), claim.isLinked() || lacksLinks), _ -> new HashMap<>())
                    .put(service, own.shared().byResource(tags).getOrDefault(resource, Set.of()));
        });
        authors.put(resource, byClaim);
        known.put(
                resource,
                own.shared().readAbout(resource).stream()
                        .filter(hostsByStatement::containsKey)
                        .collect(Collectors.toSet()));
    }

    private Set<InstanceId> hostsOf(String tag) {
        return hostsByStatement.getOrDefault(tag, Set.of());
    }

    private Set<String> knownAbout(Node resource) {
        return known.getOrDefault(resource, Set.of());
    }

    private PartClaim claimOf(Node resource, Collection<String> tags) {
        return PartClaim.of(
                "<" + resource.getURI() + ">",
                tags,
                term -> term.startsWith("<") ? "<" + own.shared().nameOf(term).getURI() + ">" : term);
    }

    private Node nameOf(String provider) {
        Node term = versions.synonyms().nameOf(Vocabulary.node(provider));
        Versions.Provider described = versions.find(term);
        return described == null ? term : described.name();
    }

    /**
     * Groups the hosts of a provider by the statements that count for them. Returns no group if the common view, or the
     * description's view, is already right for every host.
     */
    private Set<Disputes.Group> groupsOf(String provider, Set<InstanceId> hosts) {
        Node name = nameOf(provider);
        boolean isDescription = OwnedIri.parse(provider).isPresent();
        Map<Set<String>, Set<InstanceId>> byTags = hosts.stream()
                .collect(Collectors.groupingBy(
                        host -> tagsByHost.getOrDefault(host, Set.of()), HashMap::new, Collectors.toSet()));
        if (isDescription && hosts.isEmpty()) {
            byTags.put(Set.of(), hosts); // a statement that suspends it must apply before its first host gets calls
        }
        Map<Node, Set<String>> described = own.shared().byResource(own.of(provider));
        if (isDescription) {
            described.put(name, Set.of());
        }
        Map<Set<String>, Map<Node, Set<String>>> seen = new HashMap<>();
        Set<Node> disputed = new HashSet<>();
        for (Set<String> tags : byTags.keySet()) {
            seen.computeIfAbsent(tags, _ -> seenBy(provider, tags, described.keySet()))
                    .forEach((resource, statements) -> {
                        if (described.containsKey(resource)
                                ? !described.get(resource).containsAll(statements)
                                : (resource.equals(name) && versions.find(name) != null)
                                        || !statements.equals(knownAbout(resource))) {
                            disputed.add(resource);
                        }
                    });
        }
        Map<Map<Node, Set<String>>, Map<Node, Set<String>>> counted = new HashMap<>();
        Map<Map<Node, Set<String>>, Set<InstanceId>> members = new HashMap<>();
        (disputed.isEmpty() ? Map.<Set<String>, Set<InstanceId>>of() : byTags).forEach((tags, some) -> {
            Map<Node, Set<String>> stated = own.shared().byResource(tags);
            Map<Node, Set<String>> ofHosts = Objects.requireNonNull(seen.get(tags));
            stated.keySet().retainAll(disputed);
            ofHosts.keySet().retainAll(disputed);
            members.computeIfAbsent(stated, _ -> new HashSet<>()).addAll(some);
            // Hosts that differ only in their links form one group, which sees the statements that all of them see.
            counted.computeIfAbsent(stated, _ -> ofHosts)
                    .forEach((resource, statements) -> statements.retainAll(ofHosts.getOrDefault(resource, Set.of())));
        });
        List<String> contested = counted.keySet().stream()
                .flatMap(stated -> flatten(stated).stream())
                .toList();
        boolean isAllDescribed = isDescription
                && counted.size() == 1
                && Set.copyOf(own.of(provider)).containsAll(contested);
        return counted.entrySet().stream()
                .map(group -> new Disputes.Group(
                        group.getValue(),
                        Optional.ofNullable(members.get(group.getKey()))
                                .filter(_ -> !isAllDescribed)
                                .map(some -> new HostGroup(
                                        some, HostGroup.Condition.of(contested, flatten(group.getKey()))))))
                .collect(Collectors.toSet());
    }

    private static List<String> flatten(Map<Node, Set<String>> statements) {
        return statements.values().stream().flatMap(Set::stream).toList();
    }

    /** Returns the statements that count for a provider's host, about each contested resource that it describes. */
    private Map<Node, Set<String>> seenBy(String provider, Set<String> listed, Set<Node> described) {
        Node name = nameOf(provider);
        List<String> tags = Stream.of(listed, own.of(provider), own.links().getOrDefault(provider, List.of()))
                .flatMap(Collection::stream)
                .toList();
        Map<Node, Set<String>> seen = own.shared().byResource(tags);
        described.forEach(resource -> seen.computeIfAbsent(resource, _ -> new HashSet<>()));
        seen.keySet().retainAll(known.keySet());
        Set<ServiceName> ofVersions = Stream.concat(
                        hostsByName.getOrDefault(name, Set.of()).stream(),
                        typesOf(name).flatMap(type -> hostsOf(type).stream()))
                .map(services::get)
                .collect(Collectors.toSet());
        seen.forEach((resource, statements) -> {
            if (resource.equals(name)) {
                statements.addAll(ofDrainedThirdParties(provider, tags));
            }
            PartClaim claim = claimOf(resource, tags);
            authors.getOrDefault(resource, Map.of()).forEach((other, byService) -> {
                if (resource.equals(name) || !claim.isCopiedBy(other)) {
                    byService.forEach(
                            (service, stated) -> statements.addAll(ofVersions.contains(service) ? Set.of() : stated));
                }
            });
        });
        return seen;
    }

    private Stream<String> typesOf(Node name) {
        return own.shared().about(name).stream().filter(NamedParts::isType);
    }

    /**
     * Returns the statements about a provider that have no listed host, if they must come from a third party. The
     * registry does not list drained hosts, so such a statement could also be from an old version of the provider. That
     * is ruled out if all versions are descriptions whose hosts are listed, and this version does not have the property
     * itself.
     */
    private List<String> ofDrainedThirdParties(String provider, List<String> tags) {
        Node name = nameOf(provider);
        Versions.Provider described = versions.find(name);
        if (described == null
                || typesOf(name).findAny().isPresent()
                || described.versions().stream()
                        .map(Node::getURI)
                        .anyMatch(version -> !version.equals(provider)
                                && hostsByProvider
                                        .getOrDefault(version, Set.of())
                                        .isEmpty())) {
            return List.of();
        }
        Set<String> stated = tags.stream()
                .filter(tag -> own.shared().nameOf(tag).equals(name))
                .map(TagTriples::predicateOf)
                .collect(Collectors.toSet());
        return knownAbout(name).stream()
                .filter(statement -> hostsOf(statement).isEmpty())
                .filter(statement -> !stated.contains(TagTriples.predicateOf(statement)))
                .toList();
    }
}
