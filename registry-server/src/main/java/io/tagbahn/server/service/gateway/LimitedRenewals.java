// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.PartialHeartbeat;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.protocol.Change;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Renews leases for tokens that are limited to some services. Thread-safe.
 *
 * <p>A lease does not name its service, so the registration is read from its homes. The permit is then cached, which
 * keeps those reads out of regular heartbeats.
 *
 * <p>A batch fails if a lease is forbidden or its registration cannot be read, but its other leases are renewed.
 * Otherwise all instances of a client would expire because of one. A denial says what became of each lease.
 */
final class LimitedRenewals {

    private static final int PERMITS_MAX = 100_000;
    /** A permit expires, because tags can be added without a new generation. */
    private static final Duration PERMIT_TTL = Duration.ofMinutes(5);

    private static final int READS_IN_FLIGHT_MAX = 64;

    private record Key(String token, LeaseRef lease) {}

    private record Permit(String ontologyVersion, long untilNanos) {}

    private final RequestGuard guard;
    private final Supplier<Cluster> cluster;

    private final LongSupplier ticker;
    /** Oldest first. */
    private final Map<Key, Permit> permits = new LinkedHashMap<>();

    LimitedRenewals(RequestGuard guard, Supplier<Cluster> cluster, LongSupplier ticker) {
        this.guard = guard;
        this.cluster = cluster;

        this.ticker = ticker;
    }

    /**
     * @param leases their ids are store keys
     * @return fails with {@link Unauthorized} if a lease is outside the caller's limits
     */
    CompletionStage<HeartbeatResult> renew(Principal caller, List<LeaseRef> leases, long deadlineNanos) {
        return new Batch(caller, deadlineNanos).renew(leases);
    }

    private synchronized boolean isPermitted(Key key, String ontologyVersion) {
        Permit permit = permits.get(key);
        return permit != null
                && permit.ontologyVersion().equals(ontologyVersion)
                && permit.untilNanos() - ticker.getAsLong() > 0;
    }

    private synchronized void permit(Key key, String ontologyVersion) {
        permits.remove(key);
        permits.put(key, new Permit(ontologyVersion, ticker.getAsLong() + PERMIT_TTL.toNanos()));
        if (permits.size() > PERMITS_MAX) {
            permits.remove(permits.keySet().iterator().next());
        }
    }

    private final class Batch {
        private final Principal caller;
        private final long deadlineNanos;
        private final String ontologyVersion;
        private final Map<LeaseRef, Unauthorized> denied = new ConcurrentHashMap<>();
        private final Map<LeaseRef, Throwable> unread = new ConcurrentHashMap<>();

        Batch(Principal caller, long deadlineNanos) {
            this.caller = caller;
            this.ontologyVersion = guard.closureFor(caller).get().version();
            this.deadlineNanos = deadlineNanos;
        }

        CompletionStage<HeartbeatResult> renew(List<LeaseRef> leases) {
            List<LeaseRef> unchecked = leases.stream()
                    .filter(lease -> !isPermitted(new Key(caller.id(), lease), ontologyVersion))
                    .toList();
            return authorize(unchecked)
                    .thenCompose(done -> renewPermitted(leases))
                    // A cached permit does not cover the registration that has replaced the caller's.
                    .thenCompose(result -> authorize(result.superseded()).thenApply(done -> result))
                    .thenCompose(result -> conclude(leases, result));
        }

        private CompletionStage<HeartbeatResult> conclude(List<LeaseRef> leases, HeartbeatResult result) {
            for (LeaseRef lease : leases) {
                Unauthorized denial = denied.get(lease);
                if (denial != null) {
                    guard.denials().count(denial.reason());
                    return CompletableFuture.failedFuture(
                            leases.size() == 1
                                    ? denial
                                    : Permissions.renewalDenial(caller, outcome(leases, result), leases.size()));
                }
            }
            return unread.isEmpty()
                    ? CompletableFuture.completedFuture(result)
                    : CompletableFuture.failedFuture(unread.values().iterator().next());
        }

        private PartialHeartbeat outcome(List<LeaseRef> leases, HeartbeatResult result) {
            Set<LeaseRef> notRenewed = new HashSet<>(result.unknown());
            notRenewed.addAll(result.superseded());
            Predicate<LeaseRef> isPermitted = lease -> !denied.containsKey(lease) && !unread.containsKey(lease);
            return new PartialHeartbeat(
                    Writes.plain(leases.stream()
                            .filter(isPermitted)
                            .filter(lease -> !notRenewed.contains(lease))
                            .toList()),
                    Writes.plain(leases.stream().filter(denied::containsKey).toList()),
                    Writes.plain(result.unknown()),
                    Writes.plain(
                            result.superseded().stream().filter(isPermitted).toList()));
        }

        private CompletionStage<HeartbeatResult> renewPermitted(List<LeaseRef> leases) {
            List<LeaseRef> permitted = leases.stream()
                    .filter(lease -> !denied.containsKey(lease) && !unread.containsKey(lease))
                    .toList();
            return permitted.isEmpty()
                    ? CompletableFuture.completedFuture(new HeartbeatResult(List.of(), List.of()))
                    : cluster.get().coordinator().heartbeat(permitted, deadlineNanos);
        }

        private CompletionStage<Void> authorize(List<LeaseRef> leases) {
            CompletionStage<Void> all = CompletableFuture.completedFuture(null);
            for (int from = 0; from < leases.size(); from += READS_IN_FLIGHT_MAX) {
                List<LeaseRef> some = leases.subList(from, Math.min(leases.size(), from + READS_IN_FLIGHT_MAX));
                all = all.thenCompose(done -> CompletableFuture.allOf(
                        some.stream().map(this::authorize).toArray(CompletableFuture<?>[]::new)));
            }
            return all;
        }

        private CompletableFuture<Void> authorize(LeaseRef lease) {
            return cluster.get()
                    .record(lease.instanceId(), guard.preliminaryDeadline(deadlineNanos))
                    .thenAccept(record -> check(lease, record))
                    .exceptionally(error -> {
                        unread.put(lease, Futures.cause(error));
                        return null;
                    })
                    .toCompletableFuture();
        }

        private void check(LeaseRef lease, Optional<Change.RecordCopy> record) {
            try {
                record.map(Change.RecordCopy::plain)
                        .map(found -> Permissions.renew(found.instance(), found.entries()))
                        .orElseGet(() -> Permissions.modifyUnregistered(StoreKeys.plain(lease.instanceId())))
                        .check(caller, guard.closureFor(caller));
            } catch (Unauthorized e) {
                denied.put(lease, e);
                return;
            }
            if (record.isPresent() && record.get().generation() == lease.generation()) {
                permit(new Key(caller.id(), lease), ontologyVersion);
            }
        }
    }
}
