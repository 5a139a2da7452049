// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Locality;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.limits.Heap;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.NamedChecks;
import io.tagbahn.server.protocol.PersistentCopy;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Estimates of the heap that registrations take, including the indexes and digests that follow the store. They err on the
 * high side, with references of either size. {@code FullRegistryIT} compares them with a real heap.
 */
public final class StoredBytes {

    /** A string's two objects, without its characters. */
    private static final int STRING_BYTES = bySizeOfReferences(44, 52);

    /** The objects of an {@link Instance} and its address. */
    private static final int INSTANCE_BYTES = bySizeOfReferences(200, 270);

    /** A slot, its view, its lease, its place in the tables, and its digests for anti-entropy. */
    private static final int SLOT_BYTES = bySizeOfReferences(420, 560);

    /** An entry's place in the postings, in the sorted names and in the index of tags. */
    private static final int ENTRY_BYTES = bySizeOfReferences(140, 190);

    /** The references between an instance and one of its entries. */
    private static final int POSTING_BYTES = bySizeOfReferences(9, 17);

    /** An entry's reference and hash in a record. */
    private static final int RECORD_ENTRY_BYTES = bySizeOfReferences(8, 12);

    /** The objects of a persistent registration or its tombstone, in the table and in the log's writer. */
    private static final int PERSISTENT_BYTES = bySizeOfReferences(260, 350);

    private static final int MAP_ENTRY_BYTES = bySizeOfReferences(16, 32);

    /** The state of a health check, and the longest output that it may yet produce. */
    static final int CHECK_BYTES = 1_500;

    /** Eureka's API keeps a status other than UP in this key of the metadata. It is not counted, so that it can always change. */
    private static final String EUREKA_STATUS = "eureka.status";

    private static final int STATUS_CHARS_MAX = 16;

    private StoredBytes() {}

    private static int bySizeOfReferences(int compressedBytes, int uncompressedBytes) {
        return Heap.HAS_COMPRESSED_REFERENCES ? compressedBytes : uncompressedBytes;
    }

    /** One character beyond Latin-1 doubles the size of a string. */
    static long ofText(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return STRING_BYTES + 2L * text.length();
            }
        }
        return STRING_BYTES + (long) text.length();
    }

    public static long ofTexts(List<String> texts) {
        long bytes = 0;
        for (String text : texts) {
            bytes += ofText(text);
        }
        return bytes;
    }

    public static long ofInstance(Instance instance) {
        Locality locality = instance.locality();
        long bytes = INSTANCE_BYTES
                + ofText(instance.id().value())
                + ofText(instance.serviceName().value())
                + ofText(instance.host().toString())
                + ofPlace(locality.node())
                + ofPlace(locality.zone())
                + ofPlace(locality.region());
        for (String port : instance.namedPorts().keySet()) {
            bytes += 2L * MAP_ENTRY_BYTES + ofText(port);
        }
        for (Map.Entry<String, String> entry : instance.metadata().entrySet()) {
            if (!entry.getKey().equals(EUREKA_STATUS) || entry.getValue().length() > STATUS_CHARS_MAX) {
                bytes += MAP_ENTRY_BYTES + ofText(entry.getKey()) + ofText(entry.getValue());
            }
        }
        return bytes + instance.check().map(check -> ofText(check.text())).orElse(0L);
    }

    private static long ofPlace(Optional<String> place) {
        return place.isPresent() ? MAP_ENTRY_BYTES + ofText(place.get()) : 0;
    }

    /** Returns the bytes of an entry, which all its instances share. The index of a namespace keeps it once more, without its prefix. */
    static long ofEntry(String entry) {
        return ENTRY_BYTES + ofText(entry) * (StoreKeys.isQualified(entry) ? 2 : 1);
    }

    /** Returns an upper bound on {@link #ofEntry} for all these entries, without reading their characters. */
    static long ofEntriesAtMost(List<String> entries) {
        long bytes = 0;
        for (String entry : entries) {
            bytes += ENTRY_BYTES + 2 * (STRING_BYTES + 2L * entry.length());
        }
        return bytes;
    }

    /**
     * Returns the bytes of a stored instance, without those of the entries under which it is posted.
     *
     * @param recorded the entries of its record; empty if this node has only postings
     */
    static long ofSlot(Instance instance, List<String> recorded, List<String> posted) {
        long own = ofInstance(instance);
        boolean isAllPosted = recorded.size() == posted.size();
        return SLOT_BYTES
                + own
                + ofViews(instance, own)
                + CHECK_BYTES * checks(instance)
                + (long) POSTING_BYTES * posted.size()
                + (long) RECORD_ENTRY_BYTES * recorded.size()
                + (isAllPosted ? 0 : ofTexts(EntrySets.minus(recorded, posted)));
    }

    /** Lookups cache an encoded form, which is less than half as large as small objects, and in a namespace a plain copy. */
    private static long ofViews(Instance instance, long own) {
        String id = instance.id().value();
        return Math.min(own / 2, InstanceView.KEPT_FORM_BYTES_MAX)
                + (StoreKeys.isQualified(id) ? INSTANCE_BYTES + ofText(id) : 0);
    }

    static long checks(Instance instance) {
        return NamedChecks.areDeclaredBy(instance)
                ? instance.metadata().keySet().stream()
                        .filter(NamedChecks::isKey)
                        .count()
                : instance.check().isPresent() ? 1 : 0;
    }

    /** Returns the bytes of a registration on a node that has nothing else. */
    public static long ofRegistration(Instance instance, List<String> entries) {
        return ofSlot(instance, entries, entries)
                + entries.stream().mapToLong(StoredBytes::ofEntry).sum();
    }

    /** Returns the bytes of an entry of the {@link PersistentTable}. */
    public static long ofPersistent(PersistentCopy copy) {
        return copy.record()
                .map(record -> ofPersistent(record.instance(), record.entries()))
                .orElseGet(() -> PERSISTENT_BYTES + ofText(copy.id().value()));
    }

    static long ofPersistent(Instance instance, List<String> entries) {
        return PERSISTENT_BYTES + ofInstance(instance) + ofTexts(entries) + (long) Integer.BYTES * entries.size();
    }

    /** Returns the bytes that a slot has in common with its persistent record, because both refer to the same objects. */
    @SuppressWarnings("ReferenceEquality")
    static long inCommon(StoredInstance stored, Change.RecordCopy record) {
        Set<String> held = Collections.newSetFromMap(new IdentityHashMap<>());
        held.addAll(Arrays.asList(stored.entries()));
        held.addAll(Arrays.asList(stored.posted()));
        return ofTexts(record.entries().stream().filter(held::contains).toList())
                + (stored.instance() == record.instance() ? ofInstance(record.instance()) : 0);
    }
}
