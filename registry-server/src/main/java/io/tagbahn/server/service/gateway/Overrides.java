// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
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
import io.tagbahn.server.listing.OverrideReasons;
import io.tagbahn.server.listing.RegistrationReader;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.OverrideCopy;
import io.tagbahn.server.protocol.OverridePage;
import io.tagbahn.server.replication.BatchLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import java.util.function.Predicate;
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
        CompletionStage<Set<String>> operated = seesAll()
                ? CompletableFuture.completedFuture(Set.of())
                : servicesOperatedByTags(service, deadlineNanos);
        return operated.thenCombine(
                        mayBelongTo(service, deadlineNanos),
                        (services, mayBelong) -> new Listing(service, mayBelong, services, deadlineNanos))
                .thenCompose(listing -> listing.readAfter(after));
    }

    /** Returns a test for the overrides whose records a listing needs. An instance may have inherited another service's override. */
    private CompletionStage<Predicate<OverrideCopy>> mayBelongTo(Optional<ServiceName> service, long deadlineNanos) {
        if (service.isEmpty()) {
            return CompletableFuture.completedFuture(copy -> true);
        }
        Set<InstanceId> registered = new HashSet<>();
        return forEachInstance(service, view -> registered.add(view.instance().id()), deadlineNanos)
                .thenApply(reason -> copy -> {
                    InstanceId id = StoreKeys.plain(copy.id());
                    return reason == DegradedReason.INCOMPLETE
                            || registered.contains(id)
                            || serviceOf(id, copy.override()).equals(service.map(ServiceName::value));
                });
    }

    private CompletionStage<DegradedReason> forEachInstance(
            Optional<ServiceName> service, Consumer<RegistrationView> visitor, long deadlineNanos) {
        InstanceSelector selector = service.map(InstanceSelector::of).orElse(InstanceSelector.ALL);
        return RegistrationReader.of(this::cluster, caller.namespace(), selector)
                .forEach(visitor, Runnable::run, deadlineNanos);
    }

    /** Returns true if an instance that is not registered has an override which the caller may clear. */
    CompletionStage<Boolean> mayClearDeparted(InstanceId id, long deadlineNanos) {
        return cluster()
                .override(StoreKeys.key(caller.namespace(), id))
                .thenApply(found -> found.map(OverrideReasons::unmarked).orElse(OperatorOverride.NONE))
                .thenCompose(override -> {
                    boolean isAllowed = mayOperateDeparted(id, override, Set.of());
                    Optional<String> service = serviceOf(id, override);
                    return isAllowed || service.isEmpty()
                            ? CompletableFuture.completedFuture(isAllowed)
                            : servicesOperatedByTags(service.map(ServiceName::new), deadlineNanos)
                                    .thenApply(operated -> operated.contains(service.get()));
                });
    }

    private boolean seesAll() {
        return caller.isUnlimited(Scope.READ) || caller.isUnlimited(Scope.OPERATE);
    }

    private boolean mayOperate(RegistrationView view) {
        return Permissions.mayOperate(
                caller, view.instance(), view.tags(), view.generation(), guard.closureFor(caller));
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
    private CompletionStage<Set<String>> servicesOperatedByTags(Optional<ServiceName> only, long deadlineNanos) {
        if (caller.limits(Scope.OPERATE).stream().allMatch(TokenLimits::isOfNames)) {
            return CompletableFuture.completedFuture(Set.of());
        }
        Map<String, Boolean> isOperated = new HashMap<>();
        Consumer<RegistrationView> check =
                view -> isOperated.merge(view.instance().serviceName().value(), mayOperate(view), Boolean::logicalAnd);
        return forEachInstance(only, check, deadlineNanos).thenApply(reason -> {
            if (reason == DegradedReason.INCOMPLETE) {
                throw ReadGap.PARTIAL_DATA.error(); // a missing instance may be outside the token's limits
            }
            isOperated.values().removeIf(operated -> !operated);
            return isOperated.keySet();
        });
    }

    private Cluster cluster() {
        return guard.data().cluster();
    }

    /** Fills one page. Its steps run one at a time. */
    private final class Listing {

        private final Optional<String> wanted;
        private final Predicate<OverrideCopy> mayBelong;
        private final Set<String> operated;
        private final long deadlineNanos;
        private final List<ListedOverride> rows = new ArrayList<>();
        private long bytes;

        Listing(
                Optional<ServiceName> service,
                Predicate<OverrideCopy> mayBelong,
                Set<String> operated,
                long deadlineNanos) {
            this.wanted = service.map(ServiceName::value);
            this.mayBelong = mayBelong;
            this.operated = operated;
            this.deadlineNanos = deadlineNanos;
        }

        CompletionStage<Page<List<ListedOverride>>> readAfter(Optional<InstanceId> after) {
            return cluster()
                    .statusOverrides(caller.namespace(), after, deadlineNanos)
                    .thenCompose(stored -> {
                        List<InstanceId> keys = stored.copies().stream()
                                .filter(copy -> copy.override().isInEffect() && mayBelong.test(copy))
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
                RegistrationView view = RegistrationView.of(record.get());
                return mayOperate(view)
                        || guard.visibility(caller).visible(view).isPresent();
            }
            return mayOperateDeparted(id, override, operated)
                    || serviceOf(id, override)
                            .filter(service -> Permissions.namesService(caller, Scope.READ, service))
                            .isPresent();
        }
    }
}
