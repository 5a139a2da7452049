// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.TagIndex;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.inference.QueryForecast;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The available instances, in numbered groups that no watch can tell apart. A set of instances is a set of group numbers. */
final class InstanceGroups {

    /** @param accepted the indexes of the conditions that the instances meet */
    private record Group(Namespace namespace, String service, List<String> tags, BitSet accepted) {}

    private record IndexKey(Namespace namespace, Closure closure) {}

    private final List<Where> conditions;
    private final List<Group> groups = new ArrayList<>();
    private final Map<Group, Integer> sizes = new HashMap<>();
    private final Map<Namespace, Map<String, List<Integer>>> byEntry = new HashMap<>();
    private final Map<IndexKey, TagIndex> indexes = new HashMap<>();
    private final Map<Where, BitSet> meeting = new HashMap<>();

    /** @param conditions those of all watches */
    InstanceGroups(Collection<Where> conditions) {
        this.conditions = conditions.stream().distinct().toList();
        this.conditions.forEach(where -> meeting.put(where, new BitSet()));
    }

    void add(Instance instance, List<String> tags) {
        BitSet accepted = new BitSet();
        for (int i = 0; i < conditions.size(); i++) {
            accepted.set(i, conditions.get(i).accepts(instance));
        }
        Group group = new Group(instance.namespace(), instance.serviceName().value(), tags, accepted);
        if (sizes.merge(group, 1, Integer::sum) > 1) {
            return;
        }
        Integer number = groups.size();
        groups.add(group);
        accepted.stream().forEach(i -> meeting(conditions.get(i)).set(number));
        Map<String, List<Integer>> entries = byEntry.computeIfAbsent(group.namespace(), first -> new HashMap<>());
        entries.computeIfAbsent(group.service(), first -> new ArrayList<>(1)).add(number);
        tags.forEach(
                tag -> entries.computeIfAbsent(tag, first -> new ArrayList<>(1)).add(number));
    }

    /** Returns the groups that meet all conditions except the tag. The set must not be modified. */
    BitSet meeting(Where where) {
        return meeting.getOrDefault(where, new BitSet());
    }

    /** Returns the groups under an entry. */
    IntStream under(Namespace namespace, String entry) {
        return entries(namespace).getOrDefault(entry, List.of()).stream().mapToInt(Integer::intValue);
    }

    /** Returns a namespace as a caller would see it under a closure. */
    QueryForecast forecast(Namespace namespace, Closure closure, Principal caller) {
        TagIndex index = indexes.computeIfAbsent(
                new IndexKey(namespace, closure),
                first -> TagIndex.of(
                        closure,
                        entries(namespace).keySet().stream().map(Tag::parse).toList()));
        return new QueryForecast(index, (entry, role) -> {
            if (!entries(namespace).containsKey(entry)) {
                return IntStream.empty();
            }
            Predicate<String> isVisible = Permissions.mayReadOn(caller, entry, closure);
            return under(namespace, entry)
                    .filter(group -> role == QueryForecast.Role.NAME_OR_TAG
                            || service(group).equals(entry))
                    .filter(group -> isVisible.test(service(group)));
        });
    }

    private Map<String, List<Integer>> entries(Namespace namespace) {
        return byEntry.getOrDefault(namespace, Map.of());
    }

    private String service(int group) {
        return groups.get(group).service();
    }

    Names services(BitSet selected) {
        return Names.of(selected.stream().mapToObj(this::service).toList());
    }

    int instances(BitSet selected) {
        return selected.stream()
                .map(group -> sizes.getOrDefault(groups.get(group), 0))
                .sum();
    }
}
