// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.LeaseEvent;
import io.tagbahn.server.protocol.LeaseEventFilter;
import io.tagbahn.server.protocol.LeaseEventPage;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.replication.BatchLimits;
import io.tagbahn.server.store.DepartureListener;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.Utf8;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The lease events of the last hour that this node has seen or been told of, from which lost services are derived. Thread-safe.
 *
 * <p>A tombstone holds only an id and is soon discarded, so it cannot say which service has gone. This log keeps the
 * latest expiry of each service and set of tags, the latest deregistration of each service, and the latest denied
 * heartbeat of each instance. It is written to disk in the background. When it is full, the largest partition loses its oldest
 * event, so neither the churn of one namespace nor a flood of denials displaces the events of others.
 */
public final class LeaseEventLog implements DepartureListener {

    static final Duration RETENTION = Duration.ofHours(1);

    /** The maximum estimated size of all events. */
    static final long BYTES_MAX = 4 << 20;

    /** The maximum number of characters in the entries that are kept of an expired instance. */
    static final int ENTRY_CHARS_MAX = 16_000;

    /** The maximum estimated size of the former records. */
    static final long FORMER_BYTES_MAX = 1 << 20;

    /** The estimated heap size of an event without its texts. */
    private static final int EVENT_BYTES = 256;

    /** The shortest time between two writes in the background, unless a deregistration cancels an expiry. */
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(1);

    private record PartitionKey(Namespace namespace, boolean holdsDenials) {}

    private record Offer(ServiceName service, int entriesHash) {}

    private record Logged(long position, LeaseEvent event, long bytes) {}

    private static final class Partition {
        /** Oldest first. An event replaces the one with the same subject. */
        private final Map<Object, Logged> bySubject = new LinkedHashMap<>();

        /** The instances whose expiry is logged, and that have not deregistered since. */
        private final Set<InstanceId> expired = new HashSet<>();

        private long bytes;

        Map.Entry<Object, Logged> oldest() {
            return bySubject.entrySet().iterator().next();
        }
    }

    private final Map<PartitionKey, Partition> partitions = new HashMap<>();

    /** The expiries that later ones have replaced, and the tags that instances have given up, oldest first. They are not saved. */
    private final Deque<Logged> formerRecords = new ArrayDeque<>();

    private long formerBytes;
    private LeaseEventStore disk = LeaseEventStore.NONE;
    private boolean unsaved;
    private long savedNanos;

    /** Events up to this time are older than the retention. */
    private long forgottenMillis = Long.MIN_VALUE;

    private long lastPosition;
    private long bytes;

    /** Loads the events of an earlier process, and writes all later changes to a disk. */
    public synchronized void restore(List<LeaseEvent> events, LeaseEventStore store, long nowNanos) {
        events.stream().sorted(Comparator.comparingLong(LeaseEvent::atMillis)).forEach(this::add);
        disk = store;
        unsaved = false;
        savedNanos = nowNanos;
    }

    @Override
    public void expired(InstanceSnapshot last, long atMillis) {
        List<String> entries = BatchLimits.first(last.entries(), Integer.MAX_VALUE, ENTRY_CHARS_MAX, String::length);
        Change.RecordCopy record = new Change.RecordCopy(
                last.instance(),
                entries,
                last.generation(),
                last.leaseMillis(),
                0,
                last.statusOverride(),
                last.origin());
        add(new LeaseEvent.Expired(record, atMillis));
    }

    @Override
    public synchronized void untagged(Instance stored, List<String> removed, long generation, long atMillis) {
        List<String> entries = BatchLimits.first(removed, Integer.MAX_VALUE, ENTRY_CHARS_MAX, String::length);
        var record =
                new Change.RecordCopy(stored, entries, generation, 1, /* leftMillis= */ 1, OperatorOverride.NONE, 0);
        LeaseEvent event = new LeaseEvent.Expired(record, atMillis);
        keepFormer(new Logged(++lastPosition, event, bytesOf(event)));
    }

    /** Returns false if a former record has only the tags that were removed, or may have been cut short. */
    public static boolean hasAllEntries(Change.RecordCopy record) {
        return record.leftMillis() == 0
                && record.entries().stream().mapToInt(String::length).sum() <= ENTRY_CHARS_MAX - Tag.BYTES_MAX;
    }

    @Override
    public void deregistered(Instance stored, long generation, long atMillis) {
        add(new LeaseEvent.Deregistered(stored.id(), Optional.of(stored.serviceName()), generation, atMillis));
    }

    /** Records the deregistration of a lost instance. Completes once that is on disk, or the write has failed. */
    public CompletionStage<Boolean> retire(LeaseEvent.Deregistered event) {
        add(event);
        return save();
    }

    /** Like {@link #retire}, but leaves the write to the background. */
    public void retireLater(LeaseEvent.Deregistered event) {
        add(event);
    }

    /** Records that a heartbeat was unauthorized. */
    public void denied(InstanceId key, Unauthorized.Reason reason, long atMillis) {
        add(new LeaseEvent.Denied(key, reason, atMillis));
    }

    /** Adds those events of other nodes that are later than its own about the same subject, and returns their number. */
    public synchronized int merge(List<LeaseEvent> events) {
        int added = 0;
        for (LeaseEvent event : events) {
            Partition partition = partitions.get(partitionOf(event));
            Logged known = partition == null ? null : partition.bySubject.get(subjectOf(event));
            if (event.atMillis()
                    > (known == null ? forgottenMillis : known.event().atMillis())) {
                add(event);
                added++;
            }
        }
        flush();
        return added;
    }

    /** Returns the estimated size of an event. It also exceeds the encoded size. */
    public static long bytesOf(LeaseEvent event) {
        if (event instanceof LeaseEvent.Expired expired) {
            return EVENT_BYTES + BatchLimits.bytesOf(expired.record());
        }
        return EVENT_BYTES
                + BatchLimits.bytesOf(event.id())
                + (event instanceof LeaseEvent.Deregistered gone
                        ? Utf8.length(gone.service().map(ServiceName::value).orElse(""))
                        : 0);
    }

    private static Object subjectOf(LeaseEvent event) {
        if (event instanceof LeaseEvent.Expired expired) {
            return new Offer(expired.service(), expired.record().entries().hashCode());
        }
        return event instanceof LeaseEvent.Deregistered gone && gone.service().isPresent()
                ? gone.service().get()
                : event.id();
    }

    private static PartitionKey partitionOf(LeaseEvent event) {
        return new PartitionKey(StoreKeys.namespace(event.id()), event instanceof LeaseEvent.Denied);
    }

    private synchronized void add(LeaseEvent event) {
        Object subject = subjectOf(event);
        Partition partition = partitions.computeIfAbsent(partitionOf(event), first -> new Partition());
        // Denials are saved with the next expiry. Callers without a token must not be able to cause writes.
        unsaved |= !(event instanceof LeaseEvent.Denied);
        Logged earlier = partition.bySubject.get(subject);
        if (earlier != null && event instanceof LeaseEvent.Expired) {
            keepFormer(earlier);
        }
        remove(partition, subject);
        Logged logged = new Logged(++lastPosition, event, bytesOf(event));
        partition.bySubject.put(subject, logged);
        partition.bytes += logged.bytes();
        bytes += logged.bytes();
        if (event instanceof LeaseEvent.Expired) {
            partition.expired.add(event.id());
        }
        boolean cancelsExpiry = event instanceof LeaseEvent.Deregistered && partition.expired.remove(event.id());
        while (bytes > BYTES_MAX) {
            Partition largest = Collections.max(partitions.values(), Comparator.comparingLong(each -> each.bytes));
            remove(largest, largest.oldest().getKey());
        }
        if (cancelsExpiry) {
            save(); // the expiry may be on disk already, and would raise an alert after a crash
        }
    }

    private void keepFormer(Logged record) {
        formerRecords.add(record);
        formerBytes += record.bytes();
        while (formerBytes > FORMER_BYTES_MAX) {
            formerBytes -= formerRecords.remove().bytes();
        }
    }

    private void remove(Partition partition, Object subject) {
        Logged removed = partition.bySubject.remove(subject);
        if (removed != null) {
            partition.bytes -= removed.bytes();
            bytes -= removed.bytes();
            if (removed.event() instanceof LeaseEvent.Expired) {
                partition.expired.remove(removed.event().id());
            }
        }
    }

    /** Discards the events that are older than the retention. */
    synchronized void forget(long nowMillis) {
        forgottenMillis = nowMillis - RETENTION.toMillis();
        for (Partition partition : partitions.values()) {
            while (!partition.bySubject.isEmpty()
                    && partition.oldest().getValue().event().atMillis() <= forgottenMillis) {
                remove(partition, partition.oldest().getKey());
            }
        }
        partitions.values().removeIf(partition -> partition.bySubject.isEmpty());
    }

    synchronized void saveIfDue(long nowNanos) {
        if (unsaved && nowNanos - savedNanos >= SAVE_INTERVAL.toNanos()) {
            savedNanos = nowNanos;
            save();
        }
    }

    synchronized void flush() {
        if (unsaved) {
            save();
        }
    }

    private synchronized CompletionStage<Boolean> save() {
        unsaved = false;
        return disk.save(this::all);
    }

    private synchronized List<LeaseEvent> all() {
        return partitions.values().stream()
                .flatMap(partition -> partition.bySubject.values().stream())
                .map(Logged::event)
                .toList();
    }

    /** Discards the events of deleted namespaces, so that a new namespace of the same name does not inherit them. */
    public synchronized void retain(Predicate<Namespace> exists) {
        unsaved |= partitions.keySet().removeIf(key -> !exists.test(key.namespace()));
        bytes = partitions.values().stream()
                .mapToLong(partition -> partition.bytes)
                .sum();
        formerRecords.removeIf(
                each -> !exists.test(StoreKeys.namespace(each.event().id())));
        formerBytes = formerRecords.stream().mapToLong(Logged::bytes).sum();
    }

    /** Returns the selected events that follow a position. They are saved at once, because a caller is about to rely on them. */
    public LeaseEventPage page(LeaseEventFilter filter, long after, int pageBytesMax) {
        flush();
        List<Logged> rest = logged(filter).stream()
                .filter(each -> each.position() > after && filter.selects(each.event()))
                .sorted(Comparator.comparingLong(Logged::position))
                .toList();
        List<Logged> page = BatchLimits.first(rest, Integer.MAX_VALUE, pageBytesMax, Logged::bytes);
        return new LeaseEventPage(
                page.stream().map(Logged::event).toList(),
                page.size() < rest.size()
                        ? OptionalLong.of(page.get(page.size() - 1).position())
                        : OptionalLong.empty());
    }

    private synchronized List<Logged> logged(LeaseEventFilter filter) {
        Namespace namespace = filter.namespace();
        Stream<Logged> current = Stream.of(new PartitionKey(namespace, false), new PartitionKey(namespace, true))
                .flatMap(key -> Stream.ofNullable(partitions.get(key)))
                .flatMap(partition -> partition.bySubject.values().stream());
        return Stream.concat(current, filter.hasFormerRecords() ? formerRecords.stream() : Stream.empty())
                // A merged event may be older than those before it, and is then discarded late.
                .filter(each -> each.event().atMillis() > forgottenMillis)
                .toList();
    }
}
