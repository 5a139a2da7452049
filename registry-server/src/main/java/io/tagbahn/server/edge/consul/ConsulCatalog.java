// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.NamedChecks;
import io.tagbahn.server.service.gateway.MirroredInstance;
import io.tagbahn.server.service.gateway.RegistryMirror;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BinaryOperator;

/** The instances of all namespaces by {@link Topic}. The mirror writes; any thread reads, through a {@link ConsulView}. */
final class ConsulCatalog {

    /** Groups share version counters. A collision only makes a cached result be computed again. */
    private static final int VERSIONS = 1 << 14;

    /** A topic in a namespace. */
    record Group(Namespace namespace, Topic topic) {

        static List<Group> of(List<Namespace> namespaces, List<Topic> topics) {
            List<Group> groups = new ArrayList<>(namespaces.size() * topics.size());
            namespaces.forEach(namespace -> topics.forEach(topic -> groups.add(new Group(namespace, topic))));
            return groups;
        }
    }

    private final Map<Group, Map<InstanceId, ConsulInstance>> groups = new ConcurrentHashMap<>();

    /** For each node, the instance that describes it. */
    private final Map<Namespace, Map<Topic, ConsulInstance>> nodes = new ConcurrentHashMap<>();

    private final AtomicLongArray versions = new AtomicLongArray(VERSIONS);

    /** Applies changes, and returns the groups that they touch. */
    Set<Group> apply(Namespace namespace, List<MirroredInstance> updated, List<InstanceId> removed) {
        Set<Group> touched = new HashSet<>();
        for (MirroredInstance each : updated) {
            InstanceId id = each.registration().instance().id();
            Optional<ConsulInstance> old = index(namespace).get(id);
            Set<Topic> before = old.map(ConsulCatalog::topicsOf).orElseGet(HashSet::new);
            if (old.isPresent() && old.get().mirrored().equals(each)) {
                // The ontologies have changed, so a limited token may see the same instance differently.
                before.forEach(topic -> touched.add(new Group(namespace, topic)));
                continue;
            }
            ConsulInstance instance = new ConsulInstance(each);
            // Add before removing, so that a reader never misses an instance that stays.
            for (Topic topic : topicsOf(instance)) {
                Group group = new Group(namespace, topic);
                groups.compute(group, (same, known) -> {
                    Map<InstanceId, ConsulInstance> members = known == null ? new ConcurrentSkipListMap<>() : known;
                    members.put(id, instance);
                    return members;
                });
                touched.add(group);
                before.remove(topic);
            }
            remove(namespace, id, before, touched);
            nodes.computeIfAbsent(namespace, first -> new ConcurrentHashMap<>())
                    .merge(Topic.node(instance.nodeName()), instance, BinaryOperator.minBy(NodeClaim.STRONGEST_FIRST));
            old.ifPresent(replaced -> withdrawClaim(namespace, replaced));
        }
        for (InstanceId id : removed) {
            index(namespace).get(id).ifPresent(old -> {
                remove(namespace, id, topicsOf(old), touched);
                withdrawClaim(namespace, old);
            });
        }
        touched.forEach(group -> versions.incrementAndGet(slot(group)));
        return touched;
    }

    private void remove(Namespace namespace, InstanceId id, Set<Topic> topics, Set<Group> touched) {
        for (Topic topic : topics) {
            Group group = new Group(namespace, topic);
            groups.computeIfPresent(group, (same, members) -> {
                members.remove(id);
                return members.isEmpty() ? null : members;
            });
            touched.add(group);
        }
    }

    /** Finds the successor of an instance that has been replaced or removed, if it described its node. */
    private void withdrawClaim(Namespace namespace, ConsulInstance old) {
        Topic node = Topic.node(old.nodeName());
        nodes.computeIfPresent(namespace, (same, byNode) -> {
            if (old.equals(byNode.get(node))) {
                byNode.compute(
                        node,
                        (sameNode, known) -> NodeClaim.successor(
                                        old, instances(namespace, node).values())
                                .orElse(null));
            }
            return byNode.isEmpty() ? null : byNode;
        });
    }

    private static Set<Topic> topicsOf(ConsulInstance instance) {
        Set<Topic> topics = new HashSet<>();
        topics.add(Topic.ALL);
        topics.add(new Topic(Topic.Kind.SERVICE, instance.service()));
        topics.add(Topic.node(instance.nodeName()));
        instance.concepts().forEach(concept -> topics.add(new Topic(Topic.Kind.CONCEPT, concept)));
        if (instance.status() != CheckStatus.PASSING) {
            topics.add(Topic.NOT_PASSING);
        }
        if (instance.isConsuls()) {
            topics.add(Topic.serviceId(instance.id()));
        }
        NamedChecks.of(instance.instance()).all().forEach(check -> topics.add(Topic.checkId(check.id())));
        return topics;
    }

    private static int slot(Group group) {
        Topic topic = group.topic();
        int hash = 31 * group.namespace().hashCode() + topic.name().hashCode();
        return (31 * hash + topic.kind().name().length()) & (VERSIONS - 1);
    }

    /** Returns a number that has risen by the time a change of one of the groups is reported. */
    long version(List<Group> watched) {
        long sum = 0;
        for (Group group : watched) {
            sum += versions.get(slot(group));
        }
        return sum;
    }

    /** Returns what a reader may see of each of the namespaces. */
    List<ConsulView> views(RegistryMirror.Viewer viewer, List<Namespace> namespaces) {
        return namespaces.stream()
                .map(namespace -> new ConsulView(index(namespace), viewer))
                .toList();
    }

    /** Returns all instances of a namespace, for writes, which must also avoid the ids of hidden instances. */
    ConsulIndex index(Namespace namespace) {
        return new ConsulIndex(this, namespace);
    }

    Collection<ConsulInstance> nodes(Namespace namespace) {
        return nodes.getOrDefault(namespace, Map.of()).values();
    }

    Map<InstanceId, ConsulInstance> instances(Namespace namespace, Topic topic) {
        return groups.getOrDefault(new Group(namespace, topic), Map.of());
    }
}
