// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.RecordFilter;
import io.tagbahn.server.protocol.RecordHashes;
import io.tagbahn.server.protocol.ScanCursor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/**
 * Finds out whether another service has taken the address of an instance that has refused a connection. Thread-safe.
 *
 * <p>No index leads from an address to its instances, so this scans the records of all namespaces. Every caller of a crashed instance asks,
 * so a node runs one scan at a time, for all the questions that arrived during the previous one.
 */
public final class AddressReuse {

    /** The services of one process register within this time of each other. */
    private static final long STARTED_TOGETHER_MILLIS = 1_000;

    /** A service that registered longer than this before a refusal was not merely starting. */
    private static final long LISTENS_WITHIN_MILLIS = 60_000;

    private static final int REMEMBERED_MAX = 1_000;

    private record Key(Namespace namespace, InstanceId id) {
        Key(Instance instance) {
            this(instance.namespace(), instance.id());
        }
    }

    private record Service(Namespace namespace, ServiceName name) {
        Service(Change.RecordCopy record) {
            this(
                    StoreKeys.plain(record.instance()).namespace(),
                    StoreKeys.plain(record.instance()).serviceName());
        }
    }

    /** The other services at the address of one generation of an instance, while it was alive. */
    private record Sharers(long generation, Set<Service> services) {}

    /** The questions that share a scan. */
    private static final class Batch {
        final Set<Integer> addresses = new HashSet<>();
        final CompletableFuture<List<Change.RecordCopy>> records = new CompletableFuture<>();
        List<Namespace> namespaces = List.of();
    }

    private final ClusterContext context;
    private final Executor executor;

    @GuardedBy("this")
    private Batch waiting = new Batch();

    @GuardedBy("this")
    private boolean isScanning;

    /** Kept because a service's new registration replaces the record that shows it. The least recently asked for comes first. */
    @GuardedBy("this")
    private final Map<Key, Sharers> sharers = new LinkedHashMap<>();

    public AddressReuse(ClusterContext context, Executor executor) {
        this.context = context;
        this.executor = executor;
    }

    /**
     * Returns whether another service has registered at an instance's address since its refusal, and its own lease has not been renewed.
     * Once the instance has missed a heartbeat, registrations since its last one count too, because a service may register before it listens.
     *
     * <p>A service that has shared the address with the live instance never counts, because it may just be the first to register after their
     * process has restarted. A persistent instance is never displaced, because it has no lease to renew.
     *
     * @param record the record with the instance's id
     * @param refusedAtMillis the time of the first refusal, on the same clock as {@code nowMillis}
     */
    public CompletionStage<Boolean> isDisplaced(
            Instance refused,
            Optional<Change.RecordCopy> record,
            long refusedAtMillis,
            long nowMillis,
            List<Namespace> namespaces) {
        Optional<Change.RecordCopy> own = record.filter(found ->
                isSameService(found, refused) && found.instance().address().equals(refused.address()));
        if (own.filter(Change.RecordCopy::isPersistent).isPresent()) {
            return CompletableFuture.completedFuture(false);
        }
        long renewedAtMillis =
                own.map(found -> renewedAtMillis(found, nowMillis)).orElse(0L);
        boolean isPunctual = own.filter(found -> found.leftMillis() > found.leaseMillis() / 2)
                .isPresent();
        if (isPunctual && renewedAtMillis >= refusedAtMillis) {
            return CompletableFuture.completedFuture(false);
        }
        long aliveAtMillis = Math.min(refusedAtMillis, renewedAtMillis + STARTED_TOGETHER_MILLIS);
        long sinceMillis =
                isPunctual ? refusedAtMillis : Math.max(aliveAtMillis, refusedAtMillis - LISTENS_WITHIN_MILLIS);
        // A generation is the time of the registration, unless a client has chosen it otherwise.
        return recordsAt(refused, namespaces).thenApply(records -> {
            List<Change.RecordCopy> others = records.stream()
                    .filter(other -> !isSameService(other, refused) && sharesAddress(other.instance(), refused))
                    .toList();
            // The last renewal of a lapsed lease is unknown.
            own.filter(found -> found.leftMillis() > 0)
                    .ifPresent(found -> remember(found, refused, others, aliveAtMillis));
            Set<Service> sharing = sharersOf(refused);
            return others.stream()
                    .anyMatch(other -> other.generation() >= sinceMillis && !sharing.contains(new Service(other)));
        });
    }

    private synchronized void remember(
            Change.RecordCopy own, Instance refused, List<Change.RecordCopy> others, long aliveAtMillis) {
        Set<Service> services = new HashSet<>();
        Sharers known = sharers.remove(new Key(refused));
        if (known != null && known.generation() == own.generation()) {
            services.addAll(known.services());
        }
        others.stream()
                .filter(other -> other.generation() < aliveAtMillis)
                .map(Service::new)
                .forEach(services::add);
        if (!services.isEmpty()) {
            sharers.put(new Key(refused), new Sharers(own.generation(), services));
        }
        if (sharers.size() > REMEMBERED_MAX) {
            sharers.remove(sharers.keySet().iterator().next());
        }
    }

    private synchronized Set<Service> sharersOf(Instance refused) {
        Sharers known = sharers.get(new Key(refused));
        return known == null ? Set.of() : known.services();
    }

    private static long renewedAtMillis(Change.RecordCopy record, long nowMillis) {
        return nowMillis - (record.leaseMillis() - record.leftMillis());
    }

    private static boolean isSameService(Change.RecordCopy record, Instance instance) {
        return new Service(record).equals(new Service(instance.namespace(), instance.serviceName()));
    }

    private static boolean sharesAddress(Instance one, Instance other) {
        return one.host().equals(other.host())
                && ports(one).anyMatch(port -> ports(other).anyMatch(same -> same == port));
    }

    private static IntStream ports(Instance instance) {
        return IntStream.concat(
                IntStream.of(instance.port()),
                instance.namedPorts().values().stream().mapToInt(Integer::intValue));
    }

    /** Returns at least the records at an instance's addresses. A full batch leaves the addresses out. */
    private synchronized CompletionStage<List<Change.RecordCopy>> recordsAt(
            Instance instance, List<Namespace> namespaces) {
        if (waiting.addresses.size() < RecordFilter.HASHES_MAX) {
            int hostHash = RecordHashes.ofHost(instance.host());
            waiting.addresses.addAll(ports(instance)
                    .mapToObj(port -> RecordHashes.ofAddress(hostHash, port))
                    .toList());
        }
        waiting.namespaces = namespaces;
        CompletionStage<List<Change.RecordCopy>> records = waiting.records;
        if (!isScanning) {
            isScanning = true;
            executor.execute(this::scanWaiting);
        }
        return records;
    }

    private synchronized Optional<Batch> takeWaiting() {
        Optional<Batch> taken = Optional.of(waiting).filter(batch -> !batch.addresses.isEmpty());
        waiting = new Batch();
        isScanning = taken.isPresent();
        return taken;
    }

    private void scanWaiting() {
        takeWaiting().ifPresent(batch -> {
            RecordFilter filter = RecordFilter.ofAddresses(batch.addresses);
            List<Change.RecordCopy> found = new ArrayList<>();
            CompletionStage<Void> scans = CompletableFuture.completedFuture(null);
            for (Namespace namespace : batch.namespaces) {
                scans = scans.thenCompose(before -> scan(namespace, filter, ScanCursor.START, found));
            }
            scans.whenComplete((done, error) -> {
                Futures.complete(batch.records, found, error);
                executor.execute(this::scanWaiting);
            });
        });
    }

    private CompletionStage<Void> scan(
            Namespace namespace, RecordFilter filter, ScanCursor from, List<Change.RecordCopy> found) {
        return new RecordReader(context.ownership(), context.peers())
                .select(
                        namespace,
                        InstanceSelector.ALL,
                        Optional.of(filter),
                        from,
                        RecordPage.RECORDS_MAX,
                        context.callDeadline())
                .thenCompose(page -> {
                    found.addAll(page.records());
                    return page.next()
                            .map(next -> scan(namespace, filter, next, found))
                            .orElseGet(() -> CompletableFuture.completedFuture(null));
                });
    }
}
