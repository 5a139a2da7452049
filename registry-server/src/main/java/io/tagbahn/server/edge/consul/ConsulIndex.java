// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.NamedChecks;
import io.tagbahn.server.service.MirroredInstance;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLongArray;

/** The registry's instances by {@link Topic}, each group sorted by instance id. The mirror writes; any thread reads. */
final class ConsulIndex {

    /** Topics share version counters. A collision only makes a cached result be computed again. */
    private static final int VERSIONS = 1 << 14;

    private final Map<InstanceId, ConsulInstance> all = new ConcurrentSkipListMap<>();
    private final Map<Topic, Map<InstanceId, ConsulInstance>> groups = new ConcurrentHashMap<>(Map.of(Topic.ALL, all));
    private final AtomicLongArray versions = new AtomicLongArray(VERSIONS);

    /** Applies changes, and returns the topics that they touch. */
    Set<Topic> apply(List<MirroredInstance> updated, List<InstanceId> removed) {
        Set<Topic> touched = new HashSet<>();
        for (MirroredInstance each : updated) {
            ConsulInstance instance = new ConsulInstance(each);
            InstanceId id = instance.instance().id();
            Set<Topic> before = topicsOf(id);
            Set<Topic> after = topicsOf(instance);
            // Add before removing, so that a reader never misses an instance that stays.
            after.forEach(topic -> groups.compute(topic, (same, known) -> {
                Map<InstanceId, ConsulInstance> group = known == null ? new ConcurrentSkipListMap<>() : known;
                group.put(id, instance);
                return group;
            }));
            touched.addAll(after);
            before.removeAll(after);
            remove(id, before, touched);
        }
        removed.forEach(id -> remove(id, topicsOf(id), touched));
        touched.forEach(topic -> versions.incrementAndGet(slot(topic)));
        return touched;
    }

    private void remove(InstanceId id, Set<Topic> topics, Set<Topic> touched) {
        for (Topic topic : topics) {
            groups.computeIfPresent(topic, (same, group) -> {
                group.remove(id);
                return group.isEmpty() && !topic.equals(Topic.ALL) ? null : group;
            });
        }
        touched.addAll(topics);
    }

    private Set<Topic> topicsOf(InstanceId id) {
        return get(id).map(ConsulIndex::topicsOf).orElseGet(HashSet::new);
    }

    private static Set<Topic> topicsOf(ConsulInstance instance) {
        Set<Topic> topics = new HashSet<>();
        topics.add(Topic.ALL);
        topics.add(new Topic(Topic.Kind.SERVICE, instance.service()));
        topics.add(Topic.node(instance.nodeName()));
        instance.concepts().forEach(concept -> topics.add(new Topic(Topic.Kind.CONCEPT, concept)));
        if (instance.isConsuls()) {
            topics.add(Topic.serviceId(instance.id()));
        }
        NamedChecks.of(instance.instance()).all().forEach(check -> topics.add(Topic.checkId(check.id())));
        return topics;
    }

    private static int slot(Topic topic) {
        return (31 * topic.name().hashCode() + topic.kind().name().length()) & (VERSIONS - 1);
    }

    /** Returns a number that has risen by the time a change of one of the topics is reported. */
    long version(List<Topic> topics) {
        long sum = 0;
        for (Topic topic : topics) {
            sum += versions.get(slot(topic));
        }
        return sum;
    }

    Optional<ConsulInstance> get(InstanceId id) {
        return Optional.ofNullable(all.get(id));
    }

    Collection<ConsulInstance> in(Topic topic) {
        return groups.getOrDefault(topic, Map.of()).values();
    }

    /** Returns the instances of the first topic that has any. */
    Collection<ConsulInstance> first(List<Topic> topics) {
        for (Topic topic : topics) {
            Collection<ConsulInstance> instances = in(topic);
            if (!instances.isEmpty()) {
                return instances;
            }
        }
        return List.of();
    }
}
