// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.internal.ranking.SnapshotUpdater;
import io.tagbahn.server.edge.sparql.DescribedResource.OfService;
import io.tagbahn.server.listing.RegistrationView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.jena.graph.Node;

/**
 * The instances, services and tags of a snapshot. They are immutable, so the next snapshot takes over whatever has not changed.
 */
final class RegistrationTables {

    static final RegistrationTables EMPTY = new RegistrationTables(List.of(), Tags.of(List.of()));

    private static final int SERVICE_BYTES = 240;

    /** The distinct tags of some instances, with the sums of their sizes. */
    private record Tags(Map<String, DescribedTag> bySpelling, ResourceTable table, long bytes, long nodeBytes) {

        static Tags of(List<DescribedInstance> instances) {
            Map<String, DescribedTag> bySpelling = new LinkedHashMap<>();
            long bytes = 0;
            long nodeBytes = 0;
            for (DescribedInstance instance : instances) {
                for (DescribedTag tag : instance.tags()) {
                    if (bySpelling.putIfAbsent(tag.spelling(), tag) == null) {
                        bytes += tag.bytes();
                        nodeBytes += tag.nodeBytes();
                    }
                }
            }
            return new Tags(
                    bySpelling, new ResourceTable(bySpelling.values(), DescribedTag.PREDICATES), bytes, nodeBytes);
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
        return sorted.stream()
                .map(each -> new SnapshotUpdater.Host(
                        each.registration().asLookedUp().withNamespace(namespace),
                        each.tags().stream().map(DescribedTag::spelling).toList()))
                .toList();
    }

    /** Returns the IRI of a tag, which need not be in these tables. */
    Node tag(String spelling) {
        DescribedTag known = tags.bySpelling().get(spelling);
        return known == null ? RegistryVocabulary.tag(spelling) : known.node();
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
            DescribedTag known = previous.tags.bySpelling().get(spelling);
            DescribedTag tag = known == null ? new DescribedTag(spelling) : known;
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
            boolean hasSameTags = tagLists(instances).equals(tagLists(previous.sorted));
            RegistrationTables tables =
                    new RegistrationTables(instances, hasSameTags ? previous.tags : Tags.of(instances));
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
