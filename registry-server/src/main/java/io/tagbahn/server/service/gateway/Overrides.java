// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.ListedOverride;
import io.tagbahn.model.Page;
import io.tagbahn.model.Scope;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.cluster.read.ServiceCensus;
import io.tagbahn.server.listing.OverrideReasons;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.OverrideCopy;
import io.tagbahn.server.protocol.OverridePage;
import io.tagbahn.server.replication.BatchLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of a {@link Gateway} that reads the overrides of the caller's namespace. It needs a majority.
 *
 * <p>The tags of a departed instance are unknown. A limited token may operate its override if a rule names the service, if the
 * token may operate all registered instances of the service, or if it has set the override itself.
 */
public final class Overrides {

    static final int PAGE_MAX = 1_000;

    private final RequestGuard guard;
    private final Principal caller;

    Overrides(RequestGuard guard, Principal caller) {
        this.guard = guard;
        this.caller = caller;
    }

    /** Returns a page of the overrides that the caller may read or operate. A cursor is the last id of the previous page. */
    public CompletionStage<Page<List<ListedOverride>>> page(
            Optional<ServiceName> service, Optional<String> cursor, long deadlineNanos) {
        Optional<InstanceId> after = cursor.map(new Exports(guard, caller)::key);
        CompletionStage<Set<String>> operated =
                seesAll() ? CompletableFuture.completedFuture(Set.of()) : servicesOperatedByTags(deadlineNanos);
        return operated.thenCompose(services -> new Listing(service, services, deadlineNanos).readAfter(after));
    }

    /** Returns true if an instance that is not registered has an override which the caller may clear. */
    CompletionStage<Boolean> mayClearDeparted(InstanceId id, long deadlineNanos) {
        return cluster()
                .override(StoreKeys.key(caller.namespace(), id))
                .thenApply(found -> found.map(OverrideReasons::unmarked).orElse(OperatorOverride.NONE))
                .thenCompose(override -> mayOperateDeparted(id, override, Set.of())
                        ? CompletableFuture.completedFuture(true)
                        : servicesOperatedByTags(deadlineNanos)
                                .thenApply(operated -> mayOperateDeparted(id, override, operated)));
    }

    private boolean seesAll() {
        return caller.isUnlimited(Scope.READ) || caller.isUnlimited(Scope.OPERATE);
    }

    private boolean mayOperate(Change.RecordCopy record) {
        Change.RecordCopy plain = record.plain();
        return Permissions.mayOperate(
                caller, plain.instance(), plain.entries(), plain.generation(), guard.closureFor(caller));
    }

    private boolean mayOperateDeparted(InstanceId id, OperatorOverride override, Set<String> operated) {
        boolean isOwn = override.isInEffect()
                && (override.status() == InstanceStatus.UP || AuditEntry.isAuthor(caller, override.author()))
                && (!override.weight().isSet()
                        || AuditEntry.isAuthor(caller, override.weight().author()));
        return isOwn
                || serviceOf(id, override)
                        .filter(service ->
                                operated.contains(service) || Permissions.namesService(caller, Scope.OPERATE, service))
                        .isPresent();
    }

    /** An override of an earlier release records no service, but its id may show it. */
    private static Optional<String> serviceOf(InstanceId id, OperatorOverride override) {
        return Optional.of(override.latestService())
                .filter(service -> !service.isEmpty())
                .or(() -> Permissions.serviceOfDefaultId(id));
    }

    /** Returns the services whose registered instances the caller may all operate. Only a rule without names needs this scan. */
    private CompletionStage<Set<String>> servicesOperatedByTags(long deadlineNanos) {
        if (caller.limits(Scope.OPERATE).stream().allMatch(TokenLimits::isOfNames)) {
            return CompletableFuture.completedFuture(Set.of());
        }
        ServiceCensus census = cluster().census(caller.namespace(), deadlineNanos);
        return census.count(this::mayOperate)
                .thenCombine(
                        census.countAll().thenApply(Overrides::requireComplete),
                        (own, all) -> own.byService().entrySet().stream()
                                .filter(service -> service.getValue().total()
                                        >= all.byService()
                                                .getOrDefault(service.getKey(), InstanceCounts.NONE)
                                                .total())
                                .map(Map.Entry::getKey)
                                .collect(Collectors.toSet()));
    }

    /** An instance that is missing from the count may be outside the token's limits. */
    private static ServiceCensus.Result requireComplete(ServiceCensus.Result counts) {
        if (counts.degradedReason() == DegradedReason.INCOMPLETE) {
            throw ReadGap.PARTIAL_DATA.error();
        }
        return counts;
    }

    private Cluster cluster() {
        return guard.data().cluster();
    }

    /** Fills one page. Its steps run one at a time. */
    private final class Listing {

        private final Optional<String> wanted;
        private final Set<String> operated;
        private final long deadlineNanos;
        private final List<ListedOverride> rows = new ArrayList<>();
        private long bytes;

        Listing(Optional<ServiceName> service, Set<String> operated, long deadlineNanos) {
            this.wanted = service.map(ServiceName::value);
            this.operated = operated;
            this.deadlineNanos = deadlineNanos;
        }

        CompletionStage<Page<List<ListedOverride>>> readAfter(Optional<InstanceId> after) {
            return cluster()
                    .statusOverrides(caller.namespace(), after, deadlineNanos)
                    .thenCompose(stored -> {
                        List<InstanceId> keys = stored.copies().stream()
                                .filter(copy -> copy.override().isInEffect())
                                .map(OverrideCopy::id)
                                .toList();
                        return readRecords(keys, new HashMap<>())
                                .thenComposeAsync(records -> add(stored, records), ForkJoinPool.commonPool());
                    });
        }

        private CompletionStage<Map<InstanceId, Change.RecordCopy>> readRecords(
                List<InstanceId> keys, Map<InstanceId, Change.RecordCopy> records) {
            guard.checkDeadline(deadlineNanos);
            return cluster().newestRecords(keys, deadlineNanos).thenCompose(batch -> {
                batch.present().forEach(record -> records.put(record.id(), record));
                return batch.unread().isEmpty()
                        ? CompletableFuture.completedFuture(records)
                        : readRecords(batch.unread(), records);
            });
        }

        private CompletionStage<Page<List<ListedOverride>>> add(
                OverridePage stored, Map<InstanceId, Change.RecordCopy> records) {
            for (OverrideCopy copy : stored.copies()) {
                Optional<ListedOverride> row = row(copy, Optional.ofNullable(records.get(copy.id())));
                if (row.isEmpty()) {
                    continue;
                }
                bytes += BatchLimits.bytesOf(copy) + ServiceName.BYTES_MAX;
                if (rows.size() == PAGE_MAX
                        || (!rows.isEmpty() && bytes > cluster().pageBytesMax())) {
                    String last = rows.get(rows.size() - 1).id().value();
                    return CompletableFuture.completedFuture(new Page<>(rows, Optional.of(last)));
                }
                rows.add(row.get());
            }
            return stored.more()
                    ? readAfter(Optional.of(
                            stored.copies().get(stored.copies().size() - 1).id()))
                    : CompletableFuture.completedFuture(new Page<>(rows, Optional.empty()));
        }

        private Optional<ListedOverride> row(OverrideCopy copy, Optional<Change.RecordCopy> record) {
            InstanceId id = StoreKeys.plain(copy.id());
            OperatorOverride override = OverrideReasons.unmarked(copy.override());
            Optional<String> service =
                    record.map(known -> known.instance().serviceName().value()).or(() -> serviceOf(id, override));
            if (!override.isInEffect()
                    || (wanted.isPresent() && !wanted.equals(service))
                    || !isVisible(id, override, record)) {
                return Optional.empty();
            }
            return Optional.of(new ListedOverride(
                    id,
                    service,
                    Optional.of(override.status()).filter(status -> status != InstanceStatus.UP),
                    override.weight().value(),
                    Stream.of(override.reason(), override.weight().reason())
                            .filter(reason -> !reason.isEmpty())
                            .distinct()
                            .reduce((first, second) -> first + "; " + second),
                    record.isPresent()));
        }

        private boolean isVisible(InstanceId id, OperatorOverride override, Optional<Change.RecordCopy> record) {
            if (seesAll()) {
                return true;
            }
            if (record.isPresent()) {
                return mayOperate(record.get())
                        || guard.visibility(caller)
                                .visible(RegistrationView.of(record.get()))
                                .isPresent();
            }
            return mayOperateDeparted(id, override, operated)
                    || serviceOf(id, override)
                            .filter(service -> Permissions.namesService(caller, Scope.READ, service))
                            .isPresent();
        }
    }
}
