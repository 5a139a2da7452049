// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.store.StoreMemory;
import io.tagbahn.server.store.StoredBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the records of a {@link RecordMirror} toward the memory of registrations. Confined to the mirror's scheduler. */
final class MirrorMemory {

    /** A record's objects in the mirror, and in the indexes that Consul's and Eureka's APIs build from it. */
    private static final int RECORD_BYTES = 1_300;

    private static final int ENTRY_BYTES = 12;
    private static final Logger log = LoggerFactory.getLogger(MirrorMemory.class);

    private final ClusterContext context;
    private final StoreMemory memory;
    private final Map<InstanceId, Long> counted = new HashMap<>();

    /** The records that did not fit, with the bytes that each would add. */
    private final Map<InstanceId, Long> omitted = new LinkedHashMap<>();

    MirrorMemory(ClusterContext context) {
        this.context = context;
        this.memory = context.local().memory();
    }

    /** Counts a new version of a record, or returns false if there is no room for it. */
    boolean admit(Change.RecordCopy record) {
        InstanceId id = record.id();
        long bytes = bytesOf(record);
        long growth = bytes - counted.getOrDefault(id, 0L);
        if (!memory.fits(StoreMemory.Writer.REPLICA, id, growth)) {
            if (omitted.isEmpty()) {
                log.warn("this node has no room for a copy of all registrations, which Consul's and Eureka's APIs need;"
                        + " deregister instances, or raise the heap with -Xmx");
            }
            omitted.put(id, growth);
            return false;
        }
        omitted.remove(id);
        counted.put(id, bytes);
        memory.add(id, growth);
        return true;
    }

    /** A single node's mirror refers to the objects of its store. A namespace's tags are kept once more, without their prefix. */
    private long bytesOf(Change.RecordCopy record) {
        int copies = (context.view().isAlone() ? 0 : 1)
                + (StoreKeys.isQualified(record.id().value()) ? 1 : 0);
        return RECORD_BYTES
                + (long) ENTRY_BYTES * record.entries().size()
                + copies * StoredBytes.ofTexts(record.entries())
                + (context.view().isAlone() ? 0 : StoredBytes.ofInstance(record.instance()));
    }

    boolean lacks(InstanceId id) {
        return omitted.containsKey(id);
    }

    void release(InstanceId id) {
        omitted.remove(id);
        memory.add(id, -Objects.requireNonNullElse(counted.remove(id), 0L));
    }

    boolean lacksRecords() {
        return !omitted.isEmpty();
    }

    /** Returns omitted records for which there is room now. */
    List<InstanceId> fitting() {
        List<InstanceId> ids = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<InstanceId, Long> record : omitted.entrySet()) {
            bytes += record.getValue();
            if (!memory.fits(StoreMemory.Writer.REPLICA, record.getKey(), bytes)) {
                break;
            }
            ids.add(record.getKey());
        }
        return ids;
    }
}
