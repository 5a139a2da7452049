// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.ranking.SnapshotUpdater;
import io.tagbahn.server.edge.sparql.DescribedResource.OfService;
import io.tagbahn.server.listing.RegistrationView;
import java.time.Instant;
import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.jena.graph.Node;
import org.jspecify.annotations.Nullable;

/**
 * The instances, services and tags of a snapshot. They are immutable, so the next snapshot takes over whatever has not changed.
 */
final class RegistrationTables {

    static final RegistrationTables EMPTY = new RegistrationTables(List.of(), Tags.NONE);

    private static final int SERVICE_BYTES = 240;

    /** A tag, and the number of times that instances have it. */
    private record Counted(DescribedTag tag, int count) {}

    /** The distinct tags of some instances, with the sums of their sizes. */
    private record Tags(PersistentMap<String, Counted> bySpelling, ResourceTable table, long bytes, long nodeBytes) {

        static final Tags NONE =
                new Tags(PersistentMap.empty(), new ResourceTable(List.of(), DescribedTag.PREDICATES), 0, 0);

        /** @param tagLists those of all instances after the changes */
        Tags with(Changes changes, List<List<DescribedTag>> tagLists) {
            Map<String, Counted> deltas = new HashMap<>();
            count(changes.added(), 1, deltas);
            count(changes.removed(), -1, deltas);
            PersistentMap.Editor<String, Counted> editor = bySpelling.edit();
            long nextBytes = bytes;
            long nextNodeBytes = nodeBytes;
            for (Counted delta : deltas.values()) {
                DescribedTag tag = delta.tag();
                int before = bySpelling
                        .getOrDefault(tag.spelling(), new Counted(tag, 0))
                        .count();
                int after = before + delta.count();
                editor.putOrRemove(tag.spelling(), new Counted(tag, after), counted -> counted.count() == 0);
                int sign = Integer.signum(after) - Integer.signum(before);
                nextBytes += sign * tag.bytes();
                nextNodeBytes += sign * tag.nodeBytes();
            }
            ResourceTable next = new ResourceTable(new DistinctTags(tagLists), DescribedTag.PREDICATES);
            return new Tags(editor.build(), next, nextBytes, nextNodeBytes);
        }

        private static void count(List<DescribedInstance> instances, int step, Map<String, Counted> deltas) {
            for (DescribedInstance instance : instances) {
                for (DescribedTag tag : instance.tags()) {
                    deltas.merge(
                            tag.spelling(), new Counted(tag, step), (sum, _) -> new Counted(tag, sum.count() + step));
                }
            }
        }

        Optional<DescribedTag> find(String spelling) {
            return Optional.ofNullable(bySpelling.asMap().get(spelling)).map(Counted::tag);
        }
    }

    /** The tags in the order of their first instances. They are listed on first use, because selectors never do that. */
    private static final class DistinctTags extends AbstractCollection<DescribedTag> {
        private final List<List<DescribedTag>> tagLists;
        private @Nullable List<DescribedTag> listed;

        DistinctTags(List<List<DescribedTag>> tagLists) {
            this.tagLists = tagLists;
        }

        private synchronized List<DescribedTag> listed() {
            if (listed == null) {
                listed = tagLists.stream().flatMap(List::stream).distinct().toList();
            }
            return listed;
        }

        @Override
        public Iterator<DescribedTag> iterator() {
            return listed().iterator();
        }

        @Override
        public int size() {
            return listed().size();
        }
    }

    /** The difference between two lists of instances. One that was read again is both removed and added. */
    private record Changes(List<DescribedInstance> removed, List<DescribedInstance> added) {

        /** Both lists must be sorted by id. */
        static Changes between(List<DescribedInstance> before, List<DescribedInstance> after) {
            Changes changes = new Changes(new ArrayList<>(), new ArrayList<>());
            int next = 0;
            for (DescribedInstance old : before) {
                while (next < after.size() && after.get(next).id().compareTo(old.id()) < 0) {
                    changes.added.add(after.get(next++));
                }
                if (next < after.size() && after.get(next).equals(old)) {
                    next++;
                } else {
                    changes.removed.add(old);
                }
            }
            changes.added.addAll(after.subList(next, after.size()));
            return changes;
        }
    }

    private final List<DescribedInstance> sorted;
    private final Tags tags;
    private final ResourceTable instances;
    private final ResourceTable services;

    /** The size of the registrations, which must not exceed the limit. */
    private final long dataBytes;

    private final long nodeBytes;

    private RegistrationTables(List<DescribedInstance> sorted, Tags tags) {
        this.sorted = sorted;
        this.tags = tags;
        Map<String, OfService> byName = new LinkedHashMap<>();
        long data = tags.bytes();
        long nodes = tags.nodeBytes();
        for (DescribedInstance instance : sorted) {
            byName.computeIfAbsent(instance.serviceName(), name -> new OfService(instance.service(), name));
            data += instance.bytes();
            nodes += instance.nodeBytes();
        }
        this.instances = new ResourceTable(sorted, DescribedInstance.PREDICATES);
        this.services = new ResourceTable(byName.values(), OfService.PREDICATES);
        this.dataBytes = data;
        this.nodeBytes = nodes + (long) SERVICE_BYTES * byName.size();
    }

    ResourceTable instances() {
        return instances;
    }

    ResourceTable services() {
        return services;
    }

    ResourceTable tags() {
        return tags.table();
    }

    int tagCount() {
        return tags.bySpelling().size();
    }

    /** Returns the instances as lookups find them, with their tags. */
    List<SnapshotUpdater.Host> hosts(Namespace namespace) {
        return hostsOf(sorted, namespace);
    }

    /** Gives an updater that has the hosts of earlier tables those of these. */
    void update(SnapshotUpdater updater, RegistrationTables earlier, Namespace namespace) {
        Changes changes = Changes.between(earlier.sorted, sorted);
        updater.update(
                changes.removed().stream().map(DescribedInstance::id).toList(), hostsOf(changes.added(), namespace));
    }

    private static List<SnapshotUpdater.Host> hostsOf(List<DescribedInstance> instances, Namespace namespace) {
        return instances.stream()
                .map(each -> new SnapshotUpdater.Host(
                        each.registration().asLookedUp().withNamespace(namespace),
                        each.tags().stream().map(DescribedTag::spelling).toList()))
                .toList();
    }

    /** Returns the IRI of a tag, which need not be in these tables. */
    Node tag(String spelling) {
        return tags.find(spelling).map(DescribedTag::node).orElseGet(() -> RegistryVocabulary.tag(spelling));
    }

    /** Returns the approximate memory, with the indexes that have been built. */
    long bytes() {
        return dataBytes + nodeBytes + instances.indexBytes() + services.indexBytes() + tags().indexBytes();
    }

    /** Collects the registrations of the next tables within a size limit. Equal tags share one object. */
    static final class Builder {
        private final RegistrationTables previous;
        private final Instant readAt;
        private final long bytesMax;
        private final List<DescribedInstance> instances = new ArrayList<>();
        private final Map<String, DescribedTag> addedTags = new HashMap<>();
        private long addedBytes;

        /** @param readAt when reading of the added registrations started */
        Builder(RegistrationTables previous, Instant readAt, long bytesMax) {
            this.previous = previous;
            this.readAt = readAt;
            this.bytesMax = bytesMax;
        }

        /** Takes over all other instances of the previous tables. */
        void keepAllBut(Set<InstanceId> changed) {
            for (DescribedInstance instance : previous.sorted) {
                if (!changed.contains(instance.id())) {
                    instances.add(instance);
                }
            }
        }

        void add(RegistrationView registration) {
            List<DescribedTag> shared = registration.tags().stream()
                    .map(spelling -> addedTags.computeIfAbsent(spelling, this::addTag))
                    .toList();
            DescribedInstance instance = new DescribedInstance(registration, shared, readAt);
            instances.add(instance);
            addedBytes += instance.bytes();
            checkSize(addedBytes);
        }

        private DescribedTag addTag(String spelling) {
            DescribedTag tag = previous.tags.find(spelling).orElseGet(() -> new DescribedTag(spelling));
            addedBytes += tag.bytes();
            return tag;
        }

        private void checkSize(long bytes) {
            if (bytes > bytesMax) {
                throw new InvalidArgument(
                        "query",
                        "registry snapshot exceeds this node's SPARQL limit of " + bytesMax
                                + " bytes (sparql.copy-bytes)");
            }
        }

        RegistrationTables build() {
            // This order decides that of a result without ORDER BY, which must not depend on the order of the changes.
            instances.sort(Comparator.comparing(DescribedInstance::id));
            List<List<DescribedTag>> tagLists = tagLists(instances);
            Tags tags = tagLists.equals(tagLists(previous.sorted))
                    ? previous.tags
                    : previous.tags.with(Changes.between(previous.sorted, instances), tagLists);
            RegistrationTables tables = new RegistrationTables(instances, tags);
            checkSize(tables.dataBytes);
            return tables;
        }

        private static List<List<DescribedTag>> tagLists(List<DescribedInstance> instances) {
            return instances.stream()
                    .map(DescribedInstance::tags)
                    .filter(tags -> !tags.isEmpty())
                    .toList();
        }
    }
}
