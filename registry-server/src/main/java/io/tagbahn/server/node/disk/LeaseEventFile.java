// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.server.cluster.replica.LeaseEventStore;
import io.tagbahn.server.edge.peer.WireLeaseEvents;
import io.tagbahn.server.protocol.LeaseEvent;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the lease events in the file {@code lease-events}, so that lost and retired services stay so after a restart. */
public final class LeaseEventFile implements LeaseEventStore, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LeaseEventFile.class);

    private final StoredFile file;
    private final BatchedWriter writer;
    private volatile Supplier<List<LeaseEvent>> latest = List::of;

    public LeaseEventFile(DataDirectory directory) {
        this.file = directory.stored("lease-events", DiskWriter.Content.REGISTRATIONS);
        this.writer = new BatchedWriter(
                directory.writer(),
                DiskWriter.Content.REGISTRATIONS,
                file.path(),
                () -> file.replace(WireLeaseEvents.toBytes(latest.get())));
    }

    /** Returns no events if the file is missing or damaged, because no lookup depends on them. */
    public List<LeaseEvent> load() {
        try {
            Optional<byte[]> content = file.read();
            if (content.isEmpty()) {
                return List.of();
            }
            List<LeaseEvent> events = WireLeaseEvents.fromBytes(content.get());
            file.adopt(content.get());
            return events;
        } catch (IOException e) {
            log.warn(
                    "cannot read {}: {}; this node has forgotten which services are lost",
                    file.path(),
                    Causes.reason(e));
            return List.of();
        }
    }

    @Override
    public CompletionStage<Boolean> save(Supplier<List<LeaseEvent>> events) {
        latest = events;
        return writer.request();
    }

    @Override
    public void close() {
        writer.close();
    }
}
