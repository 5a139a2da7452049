// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.remote;

import io.tagbahn.importer.Entry;
import io.tagbahn.importer.Feed;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.model.TagPeers;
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

/** The instances last read from another cluster. It finds what must be read again, and publishes what has changed. */
final class SourceInstances {

    /** Named checks include some that only the source's agents can pass, so a copy keeps them under other keys. */
    private static final String NAMED_CHECK = "tagbahn.check.";

    private static final String COPIED_CHECK = "tagbahn.import.check.";

    private final Namespace into;
    private final Map<InstanceId, Entry> entries = new HashMap<>();
    private final Map<String, Set<InstanceId>> idsByService = new HashMap<>();

    /** The instances that cannot be copied. Their entries have no tags. */
    private final Set<InstanceId> unreadable = new HashSet<>();

    SourceInstances(Namespace into) {
        this.into = into;
    }

    Set<String> services() {
        return idsByService.keySet();
    }

    Set<InstanceId> ids() {
        return entries.keySet();
    }

    Set<InstanceId> ids(String service) {
        return idsByService.getOrDefault(service, Set.of());
    }

    private Stream<Instance> instances(String service) {
        return ids(service).stream()
                .map(id -> Objects.requireNonNull(entries.get(id)).instance());
    }

    /** Returns the instances in which a watch's result for these services differs. */
    Set<InstanceId> differences(Set<String> services, TagPeers result) {
        Set<Instance> before = services.stream()
                .flatMap(this::instances)
                .filter(instance -> instance.status() == InstanceStatus.UP)
                .collect(Collectors.toSet());
        Set<Instance> after = result.instances().values().stream()
                .flatMap(List::stream)
                .filter(instance -> services.contains(instance.serviceName().value()))
                .map(instance -> instance.withNamespace(Namespace.DEFAULT))
                .collect(Collectors.toSet());
        return Stream.concat(before.stream(), after.stream())
                .filter(instance -> before.contains(instance) != after.contains(instance))
                .map(Instance::id)
                .collect(Collectors.toSet());
    }

    /** Returns the services whose counts differ from a complete list. */
    Set<String> differences(List<ServiceSummary> summaries) {
        Set<String> different = new HashSet<>(services());
        for (ServiceSummary summary : summaries) {
            String name = summary.name();
            InstanceCounts counts = summary.counts();
            if (counts.total() == ids(name).size()
                    && counts.up() == count(name, InstanceStatus.UP)
                    && counts.draining() == count(name, InstanceStatus.DRAINING)) {
                different.remove(name);
            } else {
                different.add(name);
            }
        }
        return different;
    }

    private long count(String service, InstanceStatus status) {
        return instances(service)
                .filter(instance -> instance.status() == status)
                .count();
    }

    void update(List<ListedInstance> found, Collection<InstanceId> gone, Feed feed) {
        Map<Feed.Key, Optional<Entry>> changes = new HashMap<>();
        for (InstanceId id : gone) {
            forget(id);
            changes.put(new Feed.Key(into, id), Optional.empty());
            feed.problem(id.value(), Optional.empty());
        }
        for (ListedInstance listed : found) {
            Feed.Key key = new Feed.Key(into, listed.instance().id());
            try {
                Entry entry = Entry.of(listed);
                if (unreadable.contains(entry.id()) || !entry.equals(entries.get(entry.id()))) {
                    changes.put(key, copy(entry, listed.instance().namespace()));
                    remember(entry);
                    feed.problem(entry.id().value(), Optional.empty());
                }
            } catch (InvalidArgument | InvalidServiceName e) {
                remember(new Entry(listed.instance(), List.of()));
                unreadable.add(key.id());
                feed.keep(key, listed.instance().status());
                feed.problem(key.id().value(), Optional.of("skipped " + key.id() + ": " + e.getMessage()));
            }
        }
        feed.publish(changes);
    }

    private void remember(Entry entry) {
        forget(entry.id());
        entries.put(entry.id(), entry);
        idsByService
                .computeIfAbsent(entry.instance().serviceName().value(), name -> new HashSet<>())
                .add(entry.id());
    }

    private void forget(InstanceId id) {
        unreadable.remove(id);
        Entry old = entries.remove(id);
        if (old != null) {
            idsByService.computeIfPresent(old.instance().serviceName().value(), (name, ids) -> {
                ids.remove(id);
                return ids.isEmpty() ? null : ids;
            });
        }
    }

    /** A copy is never copied again, so that clusters can import each other. */
    private static Optional<Entry> copy(Entry original, Namespace namespace) {
        if (ImportMetadata.isCopy(original.instance())) {
            return Optional.empty();
        }
        Map<String, String> metadata = new HashMap<>();
        original.instance()
                .metadata()
                .forEach((key, value) -> metadata.put(
                        key.startsWith(NAMED_CHECK) ? COPIED_CHECK + key.substring(NAMED_CHECK.length()) : key, value));
        metadata.put(ImportMetadata.NAMESPACE, namespace.name());
        return Optional.of(new Entry(original.instance().withMetadata(metadata), original.tags()));
    }
}
