// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.AdminState;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Registrant;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.access.ReservedKeys;
import io.tagbahn.server.cluster.read.LostInstances;
import io.tagbahn.server.cluster.write.WriteCoordinator;
import io.tagbahn.server.cluster.write.WriteResult;
import io.tagbahn.server.health.CheckKey;
import io.tagbahn.server.listing.OverrideReasons;
import io.tagbahn.server.namespace.WriteGate;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CheckResult;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.LeaseEvent;
import io.tagbahn.server.protocol.LeaseEventFilter;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.WeightChange;
import io.tagbahn.server.protocol.WeightOverride;
import io.tagbahn.server.protocol.WriteRequest;
import io.tagbahn.server.store.OperatorOverrides;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The part of a {@link Gateway} that changes registrations. Each method checks the scope that it needs, and that the
 * stored registration is within the token's limits.
 */
public final class Writes {

    private final RequestGuard guard;
    private final Principal caller;
    private final CallContext context;

    Writes(RequestGuard guard, Principal caller, CallContext context) {
        this.guard = guard;
        this.caller = caller;
        this.context = context;
    }

    /** Registers an instance, or changes its tags. */
    public CompletionStage<WriteResult> register(RegisterRequest request, ReservedKeys keys, long deadlineNanos) {
        return register(request, Registrant.UNKNOWN, keys, RegisterSteps.Generation.UNRESERVED, deadlineNanos);
    }

    /** Registers an instance through the native APIs, which reserve no keys. */
    public CompletionStage<WriteResult> register(RegisterRequest request, Registrant registrant, long deadlineNanos) {
        return register(request, registrant, ReservedKeys.NONE, RegisterSteps.Generation.UNRESERVED, deadlineNanos);
    }

    /**
     * Like {@link #register}, but first reserves the request's generation on a majority. If two updates have both read
     * generation 7, only one of them can write generation 8.
     */
    public CompletionStage<WriteResult> update(RegisterRequest request, ReservedKeys keys, long deadlineNanos) {
        return register(request, Registrant.UNKNOWN, keys, RegisterSteps.Generation.RESERVED, deadlineNanos);
    }

    private CompletionStage<WriteResult> register(
            RegisterRequest request,
            Registrant registrant,
            ReservedKeys keys,
            RegisterSteps.Generation generation,
            long deadlineNanos) {
        RegisterSteps steps =
                new RegisterSteps(guard, caller, context, request, registrant, keys, generation, deadlineNanos);
        return withinLimits(request.instance().id(), deadlineNanos, steps::run);
    }

    /** Renews leases. */
    public CompletionStage<HeartbeatResult> renew(List<LeaseRef> leases, long deadlineNanos) {
        guard.check(caller, Permissions.REGISTER);
        List<LeaseRef> keys = leases.stream().map(this::key).toList();
        CompletionStage<HeartbeatResult> renewed = caller.isUnlimited()
                ? coordinator().heartbeat(keys, deadlineNanos)
                : guard.limitedRenewals().renew(caller, keys, deadlineNanos);
        return renewed.thenApply(result -> new HeartbeatResult(plain(result.unknown()), plain(result.superseded())));
    }

    /**
     * Removes an instance. An unknown one gets a tombstone too, so that a delayed registration cannot bring it back. If
     * an operator names a lost instance, its service is retired.
     *
     * @param readFirst whether to read the record first, to learn whether the instance was registered
     * @return false if the instance is known not to have been registered
     */
    public CompletionStage<Boolean> deregister(LeaseRef lease, boolean readFirst, long deadlineNanos) {
        guard.check(caller, Permissions.DEREGISTER);
        LeaseRef key = key(lease);
        if (!caller.isUnlimited()) {
            // A limited token must not leave a tombstone that blocks later registrations by others.
            return withinLimits(
                    lease.instanceId(),
                    deadlineNanos,
                    known -> known.isEmpty() && lease.generation() > guard.epochMillis()
                            ? CompletableFuture.completedFuture(false)
                            : removeAndRetire(key, known, deadlineNanos));
        }
        if (!readFirst) {
            return remove(key, deadlineNanos).thenApply(done -> true);
        }
        // If the read fails, the instance may have been registered, but it may also be lost.
        return readRecord(lease.instanceId(), deadlineNanos)
                .handle((known, error) -> error == null
                        ? removeAndRetire(key, known, deadlineNanos)
                        : removeAndRetire(key, Optional.empty(), deadlineNanos).thenApply(existed -> true))
                .thenCompose(Function.identity());
    }

    private CompletionStage<Void> remove(LeaseRef key, long deadlineNanos) {
        return coordinator().deregister(key, deadlineNanos).thenRun(() -> gate().deregistered(key.instanceId()));
    }

    private CompletionStage<Boolean> removeAndRetire(
            LeaseRef key, Optional<Change.RecordCopy> known, long deadlineNanos) {
        return remove(key, deadlineNanos)
                .thenCompose(done -> key.generation() == 0
                        ? retire(key.instanceId(), known, deadlineNanos)
                        : CompletableFuture.completedFuture(null))
                .thenApply(done -> known.isPresent());
    }

    /** Records the deregistration of an instance if it is lost, so that its service is no longer listed. */
    private CompletionStage<?> retire(InstanceId key, Optional<Change.RecordCopy> known, long deadlineNanos) {
        if (known.isEmpty()) {
            LeaseEventFilter filter = new LeaseEventFilter(caller.namespace(), Optional.empty(), Set.of(key));
            return guard.data()
                    .cluster()
                    .lost(filter, guard.preliminaryDeadline(deadlineNanos))
                    .thenCompose(lost -> retireLost(key, lost, deadlineNanos));
        }
        // The lease may have expired since the record was read, and then no home has logged a deregistration.
        LeaseEvent.Deregistered retirement = retirement(key, known.get());
        guard.data().store().leaseEvents().retireLater(retirement);
        // A silent lease may come from a paused home that missed its expiry, which the other homes have logged.
        boolean isSilent = !known.get().isPersistent()
                && known.get().leftMillis() <= known.get().leaseMillis() / 3;
        return isSilent ? share(retirement, deadlineNanos) : CompletableFuture.completedFuture(null);
    }

    private CompletionStage<?> retireLost(InstanceId key, List<LostInstances.Lost> lost, long deadlineNanos) {
        var events = guard.data().store().leaseEvents();
        if (lost.isEmpty() && caller.isUnlimited()) {
            // The lease may have expired on the other side of a partition, which reports the loss after the heal.
            long nowMillis = guard.data().hybridMillis();
            return events.retire(new LeaseEvent.Deregistered(key, Optional.empty(), nowMillis, nowMillis));
        }
        return Futures.all(lost.stream()
                .map(LostInstances.Lost::record)
                .filter(record -> mayModify(record.plain()))
                .map(record -> retirement(key, record))
                .map(retirement -> events.retire(retirement).thenCompose(saved -> share(retirement, deadlineNanos)))
                .toList());
    }

    private CompletionStage<?> share(LeaseEvent retirement, long deadlineNanos) {
        return LostInstances.share(
                guard.data().cluster().context(), List.of(retirement), guard.preliminaryDeadline(deadlineNanos));
    }

    private LeaseEvent.Deregistered retirement(InstanceId key, Change.RecordCopy record) {
        long nowMillis = guard.data().hybridMillis();
        return new LeaseEvent.Deregistered(
                key, Optional.of(record.instance().serviceName()), record.generation(), nowMillis);
    }

    private boolean mayModify(Change.RecordCopy plain) {
        return caller.isUnlimited()
                || Permissions.mayModify(
                        caller, plain.instance(), plain.entries(), plain.generation(), guard.closureFor(caller));
    }

    /** Overrides an instance's status. */
    public CompletionStage<Void> setStatus(InstanceId id, InstanceStatus status, String reason, long deadlineNanos) {
        return override(
                id,
                reason,
                status != InstanceStatus.UP,
                deadlineNanos,
                () -> coordinator()
                        .setStatus(new WriteRequest.StatusChange(key(id), status, reason, author()), deadlineNanos));
    }

    /** Overrides an instance's weight, or clears the override if no weight is given. */
    public CompletionStage<Void> setWeight(InstanceId id, OptionalInt weight, String reason, long deadlineNanos) {
        weight.ifPresent(WeightOverride::check);
        return override(
                id,
                reason,
                weight.isPresent(),
                deadlineNanos,
                () -> coordinator().setWeight(new WeightChange(key(id), weight, reason, author()), deadlineNanos));
    }

    private String author() {
        return AuditEntry.author(caller, context);
    }

    /** @param setsOverride false if the write clears an override */
    private CompletionStage<Void> override(
            InstanceId id,
            String reason,
            boolean setsOverride,
            long deadlineNanos,
            Supplier<CompletionStage<Void>> write) {
        guard.check(caller, Permissions.OPERATE);
        OverrideReasons.check(reason);
        return withinLimits(id, deadlineNanos, known -> {
                    if (known.isPresent() || caller.isUnlimited()) {
                        return CompletableFuture.completedFuture(true);
                    }
                    return setsOverride
                            ? CompletableFuture.completedFuture(false)
                            : new Overrides(guard, caller).mayClearDeparted(id, deadlineNanos);
                })
                .thenCompose(isAllowed -> {
                    if (!isAllowed) {
                        throw new NotFound("instance " + id + " is not registered");
                    }
                    return gate().setStatus(key(id), deadlineNanos, () -> writeMakingRoom(id, write, deadlineNanos));
                });
    }

    private CompletionStage<Void> writeMakingRoom(
            InstanceId id, Supplier<CompletionStage<Void>> write, long deadlineNanos) {
        return write.get().exceptionallyCompose(error -> {
            if (!OperatorOverrides.isLimitReached(Futures.cause(error))) {
                return CompletableFuture.failedFuture(error);
            }
            return evictFor(id, deadlineNanos)
                    .thenCompose(evicted -> evicted.isPresent()
                            ? writeMakingRoom(id, write, deadlineNanos)
                            : CompletableFuture.failedFuture(error));
        });
    }

    private CompletionStage<Optional<InstanceId>> evictFor(InstanceId id, long deadlineNanos) {
        return readRecord(id, deadlineNanos)
                .thenCompose(known -> {
                    if (known.isEmpty()) {
                        throw new NotFound("instance " + id + " is not registered");
                    }
                    return guard.data().cluster().overrideCleanup().evict(caller.namespace(), deadlineNanos);
                })
                .thenCompose(evicted -> {
                    CompletionStage<Optional<InstanceId>> done = CompletableFuture.completedFuture(evicted);
                    return evicted.map(key -> Map.of(
                                    "instance",
                                    StoreKeys.plain(key).value(),
                                    "reason",
                                    "the limit of overrides was reached"))
                            .map(details -> guard.auditor().record("evictOverride", details, context, done))
                            .orElse(done);
                });
    }

    /** @throws InvalidArgument if {@link #restore} would refuse the override */
    public void validate(AdminState.OverriddenStatus override) {
        OverrideReasons.check(override.reason());
        key(override.id());
    }

    /** @throws InvalidArgument if {@link #restore} would refuse the override */
    public void validate(AdminState.OverriddenWeight override) {
        WeightOverride.check(override.weight());
        OverrideReasons.check(override.reason());
        key(override.id());
    }

    /** Notes in the record of callers that a backup is being restored. */
    public void noteRestore() {
        guard.check(caller, Permissions.ADMINISTER);
        guard.callers().noteRestore();
    }

    /** Sets a weight override from a backup, even if the instance is not registered. */
    public CompletionStage<Void> restore(AdminState.OverriddenWeight override, String service, long deadlineNanos) {
        guard.check(caller, Permissions.ADMINISTER);
        var change = new WeightChange(key(override.id()), OptionalInt.of(override.weight()), override.reason(), "");
        return gate().setStatus(
                        change.id(), deadlineNanos, () -> coordinator().restore(change, service, deadlineNanos));
    }

    /** Sets a status override from a backup, even if the instance is not registered. */
    public CompletionStage<Void> restore(AdminState.OverriddenStatus override, String service, long deadlineNanos) {
        guard.check(caller, Permissions.ADMINISTER);
        InstanceId key = key(override.id());
        return gate().setStatus(
                        key,
                        deadlineNanos,
                        () -> coordinator()
                                .restore(
                                        new WriteRequest.StatusChange(key, override.status(), override.reason()),
                                        service,
                                        deadlineNanos));
    }

    /**
     * Clears the status that an earlier instance has left on the id of a registration, unless the id is registered. A status that was
     * set for another service always ends, because a limited token could otherwise take an id first and put its owner out of service.
     *
     * @param endsWithLease selects, by its reason, an override that was meant to last only as long as its instance
     */
    public CompletionStage<Void> endOverrideOfPredecessor(
            RegisterRequest request, Predicate<String> endsWithLease, long deadlineNanos) {
        guard.check(caller, Permissions.register(request.instance(), request.tags(), 0));
        InstanceId id = request.instance().id();
        OperatorOverride override = guard.data()
                .store()
                .findOverride(key(id))
                .map(OverrideReasons::unmarked)
                .orElse(OperatorOverride.NONE);
        boolean isForAnotherService = !override.service().isEmpty()
                && !override.service().equals(request.instance().serviceName().value());
        if (override.status() == InstanceStatus.UP || !(isForAnotherService || endsWithLease.test(override.reason()))) {
            return CompletableFuture.completedFuture(null);
        }
        return readRecord(id, deadlineNanos)
                .thenApply(Optional::isEmpty)
                .thenCompose(hasEnded -> hasEnded
                        ? guard.auditor()
                                .record(
                                        "setStatus",
                                        Map.of("instance", id.value(), "status", "up", "reason", "the lease has ended"),
                                        context,
                                        coordinator().setStatus(key(id), InstanceStatus.UP, "", deadlineNanos))
                        : CompletableFuture.completedFuture(null));
    }

    /**
     * Sets the status of a TTL check and restarts its TTL.
     *
     * @return fails with {@link NotFound} if the instance has no such TTL check
     */
    public CompletionStage<Void> report(CheckKey check, CheckStatus status, String output, long deadlineNanos) {
        guard.check(caller, Permissions.REGISTER);
        CheckKey key = new CheckKey(key(check.instance()), check.checkId());
        CompletionStage<Void> allowed = caller.isUnlimited()
                ? CompletableFuture.completedFuture(null)
                : readRecord(check.instance(), deadlineNanos)
                        .thenApply(known -> known.orElseThrow(() -> unknown(key)))
                        .thenAccept(record -> guard.check(
                                caller, Permissions.modify(record.instance(), record.entries(), record.generation())));
        String cut = new CheckResult(key.checkId(), status, output, 0).output();
        return allowed.thenCompose(done -> guard.data().health().route(key, status, cut, deadlineNanos))
                .thenAccept(accepted -> {
                    if (!accepted) {
                        throw unknown(key);
                    }
                });
    }

    private static NotFound unknown(CheckKey key) {
        return new NotFound("instance " + key.instance() + " has no TTL check " + key.checkId());
    }

    /**
     * Runs a change after checking that the existing registration, if any, is within the token's limits.
     *
     * <p>The coordinator reads the registration first. A check on the home would close a race, but the winner of
     * the race could have registered the id first anyway.
     */
    private <T> CompletionStage<T> withinLimits(
            InstanceId id, long deadlineNanos, Function<Optional<Change.RecordCopy>, CompletionStage<T>> change) {
        if (caller.isUnlimited()) {
            return change.apply(Optional.empty());
        }
        return readRecord(id, deadlineNanos).thenCompose(known -> {
            guard.check(caller, RegisterSteps.permissionToModify(id, known));
            return change.apply(known);
        });
    }

    private CompletionStage<Optional<Change.RecordCopy>> readRecord(InstanceId id, long deadlineNanos) {
        return RegisterSteps.readRecord(guard, key(id), deadlineNanos);
    }

    private WriteCoordinator coordinator() {
        return guard.data().cluster().coordinator();
    }

    private WriteGate gate() {
        return guard.namespaces().gate();
    }

    private InstanceId key(InstanceId id) {
        return StoreKeys.key(caller.namespace(), id);
    }

    private LeaseRef key(LeaseRef lease) {
        return new LeaseRef(key(lease.instanceId()), lease.generation());
    }

    static List<LeaseRef> plain(List<LeaseRef> leases) {
        return leases.stream()
                .map(lease -> new LeaseRef(StoreKeys.plain(lease.instanceId()), lease.generation()))
                .toList();
    }
}
