// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.registration;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Member;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Scope;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagWarning;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.Closure;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.access.ReservedKeys;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.write.WriteCoordinator;
import io.tagbahn.server.cluster.write.WriteResult;
import io.tagbahn.server.namespace.WriteGate;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.service.gateway.AuditEntry;
import io.tagbahn.server.service.gateway.LimitedRenewals;
import io.tagbahn.server.service.gateway.OverrideReasons;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.gateway.ServiceLimits;
import io.tagbahn.server.service.lookup.DiscoveryService;
import io.tagbahn.server.store.Utf8;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Registers, renews and deregisters instances, and reports the status of the node and the cluster.
 *
 * <p>No method blocks. Reads run on the calling thread; writes complete on the thread that owns the data. Stages fail
 * with a {@link io.tagbahn.model.RegistryException}: {@link NotReady} while the node is starting or stopping, and
 * {@link io.tagbahn.model.Overloaded} if the deadline has passed. Nothing is changed in either case.
 */
public final class RegistryService {

    /** The maximum number of warnings in a response. Later ones are dropped. */
    static final int WARNINGS_MAX = 100;

    /** The maximum number of tags per registration that are checked against the ontologies. */
    static final int TAGS_CHECKED_MAX = 1_000;

    static final int REASON_BYTES_MAX = 1024;

    private static final int WITHHELD = -1;

    private final LocalStore store;
    private final Supplier<Cluster> cluster;
    private final Supplier<Closure> closures;
    private final NodeInfo node;
    private final ServiceLimits limits;
    private final LongSupplier ticker;
    private final RequestGuard guard;
    private final LimitedRenewals limitedRenewals;
    private final AtomicLong statusOverrideCount = new AtomicLong();

    public RegistryService(
            RequestGuard guard,
            LocalStore store,
            Supplier<Cluster> cluster,
            Supplier<Closure> closures,
            NodeInfo node,
            ServiceLimits limits,
            LongSupplier ticker) {
        this.store = store;
        this.cluster = cluster;
        this.closures = closures;
        this.node = node;
        this.limits = limits;
        this.ticker = ticker;
        this.guard = guard;
        this.limitedRenewals = new LimitedRenewals(guard, cluster, closures, ticker);
    }

    // ------------------------------------------------------------ writes

    /**
     * Registers an instance under its service name and tags.
     *
     * @return fails with {@link InvalidArgument}, {@link StaleGeneration} or {@link NotFound}
     */
    public CompletionStage<LeaseGrant> register(RegisterRequest request, CallContext context) {
        return register(request, ReservedKeys.NONE, context);
    }

    /** Registers an instance for the API of another registry, which has set the metadata keys that it reserves. */
    public CompletionStage<LeaseGrant> register(RegisterRequest request, ReservedKeys keys, CallContext context) {
        return register(request, keys, context, (command, deadlineNanos) -> completed(deadlineNanos));
    }

    /**
     * Replaces a registration with one that was derived from it. Of several such changes at different nodes, only one
     * succeeds.
     *
     * @param request its generation must be one above that of the registration that was read
     * @return fails with {@link StaleGeneration} if another write came first
     */
    public CompletionStage<LeaseGrant> update(RegisterRequest request, ReservedKeys keys, CallContext context) {
        return register(
                request,
                keys,
                context,
                (command, deadlineNanos) -> cluster.get().coordinator().claim(command, deadlineNanos));
    }

    /** @param prepare runs once the request is authorized, and returns the deadline for the write */
    private CompletionStage<LeaseGrant> register(
            RegisterRequest request,
            ReservedKeys keys,
            CallContext context,
            BiFunction<RegisterCommand, Long, CompletionStage<Long>> prepare) {
        return guard.write(context, Permissions.registerAs(request.instance()), (deadlineNanos, caller) -> {
            CompletionStage<WriteResult> done =
                    withinLimits(caller, request.instance().id(), deadlineNanos, known -> {
                        // One rule must allow both. The content is checked last, because its denial names a tag, which
                        // may come from the stored registration.
                        guard.check(
                                caller,
                                modifying(request.instance().id(), known).and(writing(request, keys, known)));
                        WriteCoordinator coordinator = cluster.get().coordinator();
                        RegisterCommand command = RegisterCommand.of(caller.namespace(), request);
                        Supplier<CompletionStage<WriteResult>> write = () -> prepare.apply(command, deadlineNanos)
                                .thenCompose(untilNanos -> request.persistent()
                                        ? coordinator.registerPersistent(command, untilNanos)
                                        : coordinator.register(command, untilNanos));
                        return gate().register(command.instance().id(), request.persistent(), deadlineNanos, write);
                    });
            // Computed while the write is in flight.
            List<TagWarning> warnings = warnings(request);
            return done.thenApply(written -> new LeaseGrant(
                    request.instance().id(),
                    written.generation(),
                    written.lease(),
                    written.lease().dividedBy(3),
                    written.copiesMade(),
                    written.copiesWanted(),
                    first(RegistrationWarnings.ofInstance(request, written), warnings),
                    request.persistent()));
        });
    }

    private static List<TagWarning> first(List<TagWarning> ofInstance, List<TagWarning> ofTags) {
        return ofInstance.isEmpty()
                ? ofTags
                : Stream.concat(ofInstance.stream(), ofTags.stream())
                        .limit(WARNINGS_MAX)
                        .toList();
    }

    private List<TagWarning> warnings(RegisterRequest request) {
        List<TagWarning> warnings = new ArrayList<>();
        int bytes = 0;
        Closure closure = closures.get();
        int checked = 0;
        Tag harmless = null;
        RegistrationWarnings likely = new RegistrationWarnings(request, closure);
        for (Tag tag : request.tags()) {
            List<TagWarning> of = TagWarning.allOf(tag, harmless);
            harmless = of.isEmpty() ? tag : harmless;
            Optional<TagWarning> unexpanded = RegistrationWarnings.ofTag(tag);
            if (unexpanded.isPresent()) {
                of = List.of(unexpanded.get());
            } else if (closure.hasAnythingToSay() && checked++ < TAGS_CHECKED_MAX) {
                of = new ArrayList<>(of);
                of.addAll(likely.ofConceptLike(tag).map(List::of).orElseGet(() -> closure.warnings(tag)));
            }
            for (TagWarning warning : of) {
                bytes += Utf8.length(warning.tag()) + Utf8.length(warning.message()) + 2 * ServiceLimits.HEADER_BYTES;
                if (warnings.size() == WARNINGS_MAX || bytes > limits.answerBytesMax() / 2) {
                    return warnings;
                }
                warnings.add(warning);
            }
        }
        return warnings;
    }

    /** Renews leases. */
    public CompletionStage<HeartbeatResult> heartbeat(List<LeaseRef> leases, CallContext context) {
        return guard.write(context, Permissions.REGISTER, (deadlineNanos, caller) -> {
            if (leases.size() > limits.leasesPerHeartbeatMax()) {
                throw new InvalidArgument(
                        "leases",
                        "must contain at most " + limits.leasesPerHeartbeatMax() + " leases, got " + leases.size()
                                + "; split them across several calls");
            }
            List<LeaseRef> keys =
                    leases.stream().map(lease -> key(caller, lease)).toList();
            CompletionStage<HeartbeatResult> renewed = caller.isUnlimited()
                    ? cluster.get().coordinator().heartbeat(keys, deadlineNanos)
                    : limitedRenewals.renew(caller, keys, deadlineNanos);
            return renewed.thenApply(
                    result -> new HeartbeatResult(plain(result.unknown()), plain(result.superseded())));
        });
    }

    private WriteGate gate() {
        return guard.namespaces().gate();
    }

    private static InstanceId key(Principal caller, InstanceId id) {
        return StoreKeys.key(caller.namespace(), id);
    }

    private static LeaseRef key(Principal caller, LeaseRef lease) {
        return new LeaseRef(key(caller, lease.instanceId()), lease.generation());
    }

    private static List<LeaseRef> plain(List<LeaseRef> leases) {
        return leases.stream()
                .map(lease -> new LeaseRef(StoreKeys.plain(lease.instanceId()), lease.generation()))
                .toList();
    }

    /**
     * Deregisters an instance. Succeeds if the instance is not registered.
     *
     * @return fails with {@link StaleGeneration} or {@link InvalidArgument}
     */
    public CompletionStage<Void> deregister(LeaseRef lease, CallContext context) {
        return deregister(lease, context, IfUnregistered.SUCCEED);
    }

    /**
     * Like {@link #deregister}, but then fails with {@link NotFound} if the instance was not registered and the caller
     * has the read scope.
     */
    public CompletionStage<Void> deregisterExisting(LeaseRef lease, CallContext context) {
        return deregister(lease, context, IfUnregistered.FAIL);
    }

    private enum IfUnregistered {
        SUCCEED,
        FAIL
    }

    private CompletionStage<Void> deregister(LeaseRef lease, CallContext context, IfUnregistered ifUnregistered) {
        InstanceId id = lease.instanceId();
        // Audit only operator actions: a service that deregisters itself has a lease and passes its generation.
        boolean audited = lease.generation() == 0 || guard.isOperator(context) || isPersistent(id, context);
        CompletionStage<Boolean> done = guard.write(context, Permissions.DEREGISTER, (deadlineNanos, caller) -> {
            boolean fails = ifUnregistered == IfUnregistered.FAIL && caller.has(Scope.READ);
            return remove(caller, lease, audited || fails, deadlineNanos).thenApply(existed -> {
                if (fails && !existed) {
                    throw new NotFound("instance " + id + " is not registered");
                }
                return existed;
            });
        });
        CompletionStage<Boolean> logged = audited
                ? guard.audited(
                        "deregister",
                        Map.of("instance", id.value()),
                        context,
                        done,
                        existed -> existed ? AuditEntry.DONE : NotFound.class.getSimpleName())
                : done;
        return logged.thenAccept(existed -> {});
    }

    private boolean isPersistent(InstanceId id, CallContext context) {
        try {
            return store.findPersistent(StoreKeys.key(guard.auditedNamespace(context), id))
                    .filter(PersistentCopy::isLive)
                    .isPresent();
        } catch (InvalidArgument e) {
            return false; // the request itself fails for the same reason
        }
    }

    /**
     * Removes an instance. An unknown one gets a tombstone too, so that a delayed registration cannot bring it back.
     *
     * @param findOut whether the result is worth a read
     * @return false if the instance is known not to have been registered
     */
    private CompletionStage<Boolean> remove(Principal caller, LeaseRef lease, boolean findOut, long deadlineNanos) {
        LeaseRef key = key(caller, lease);
        Function<Boolean, CompletionStage<Boolean>> removal = existed -> cluster.get()
                .coordinator()
                .deregister(key, deadlineNanos)
                .thenApply(done -> {
                    gate().deregistered(key.instanceId());
                    return existed;
                });
        if (!caller.isUnlimited()) {
            // A limited token must not leave a tombstone that blocks later registrations by others.
            return withinLimits(
                    caller,
                    lease.instanceId(),
                    deadlineNanos,
                    known -> known.isEmpty() && lease.generation() > guard.epochMillis()
                            ? completed(false)
                            : removal.apply(known.isPresent()));
        }
        return findOut
                ? cluster.get()
                        .record(key.instanceId(), guard.preliminaryDeadline(deadlineNanos))
                        .handle((known, error) -> error != null || known.isPresent())
                        .thenCompose(removal)
                : removal.apply(true);
    }

    /**
     * Runs a change after checking that the existing registration, if any, is within the token's limits.
     *
     * <p>The coordinator reads the registration first. A check on the home would close a race, but older nodes would
     * silently skip it, and the winner of the race could have registered the id first anyway.
     */
    private <T> CompletionStage<T> withinLimits(
            Principal caller,
            InstanceId id,
            long deadlineNanos,
            Function<Optional<Change.RecordCopy>, CompletionStage<T>> change) {
        if (caller.isUnlimited()) {
            return change.apply(Optional.empty());
        }
        return cluster.get()
                .record(key(caller, id), guard.preliminaryDeadline(deadlineNanos))
                .thenApply(stored -> stored.map(Change.RecordCopy::plain))
                .thenCompose(known -> {
                    guard.check(caller, modifying(id, known));
                    return change.apply(known);
                });
    }

    private static Permission modifying(InstanceId id, Optional<Change.RecordCopy> known) {
        return known.map(record -> Permissions.modify(record.instance(), record.entries()))
                .orElseGet(() -> Permissions.modifyUnregistered(id));
    }

    private static Permission writing(RegisterRequest request, ReservedKeys keys, Optional<Change.RecordCopy> known) {
        Permission tags = request.mode() == RegisterMode.REPLACE
                ? Permissions.register(request.instance(), request.tags())
                : Permissions.amend(request.instance(), request.tags());
        Permission content = tags.and(keys.permit(request.instance(), known.map(Change.RecordCopy::instance)));
        return known.filter(record -> request.mode() == RegisterMode.REMOVE)
                .map(record -> content.and(Permissions.removeTags(record.instance(), record.entries(), request.tags())))
                .orElse(content);
    }

    /**
     * Overrides an instance's status.
     *
     * @return fails with {@link NotFound} or {@link InvalidArgument}
     */
    public CompletionStage<Void> setStatus(
            InstanceId id, InstanceStatus status, Optional<String> reason, CallContext context) {
        CompletionStage<Void> done = guard.write(context, Permissions.OPERATE, (deadlineNanos, caller) -> {
                    String text = reason.orElse("");
                    checkReason(text);
                    return withinLimits(caller, id, deadlineNanos, known -> {
                        // An override outlives its instance, and without the instance the token's limits cannot be
                        // checked.
                        if (known.isEmpty() && !caller.isUnlimited()) {
                            throw new NotFound("instance " + id + " is not registered");
                        }
                        String stored = known.filter(record -> status != InstanceStatus.UP)
                                .map(record -> OverrideReasons.ofLimitedToken(text, record.instance()))
                                .orElse(text);
                        checkReason(stored);
                        InstanceId key = key(caller, id);
                        return gate().setStatus(
                                        key,
                                        deadlineNanos,
                                        () -> cluster.get()
                                                .coordinator()
                                                .setStatus(key, status, stored, deadlineNanos));
                    });
                })
                .whenComplete((nothing, error) -> statusOverrideCount.incrementAndGet());
        Map<String, String> details = new LinkedHashMap<>();
        details.put("instance", id.value());
        details.put("status", status.toString().toLowerCase(Locale.ROOT));
        reason.ifPresent(why -> details.put("reason", why));
        return guard.audited("setStatus", details, context, done);
    }

    /**
     * Clears the override that an earlier instance has left on the id of a new one. Does nothing while the id is registered.
     * Requires the permission to make the registration, but not the operate scope.
     *
     * @param endsWithLease selects, by its reason, an override that was meant to last only as long as its instance
     */
    public CompletionStage<Void> endOverrideOfPredecessor(
            RegisterRequest request, Predicate<String> endsWithLease, CallContext context) {
        InstanceId id = request.instance().id();
        Permission permission = Permissions.registerAs(request.instance())
                .and(Permissions.register(request.instance(), request.tags()));
        return guard.write(
                context,
                permission,
                (deadlineNanos, caller) -> store.write(
                                deadlineNanos,
                                (stored, now) -> stored.overrides().newest(key(caller, id)))
                        .thenCompose(override ->
                                override.status() != InstanceStatus.UP && endsWithLease.test(override.reason())
                                        ? cluster.get()
                                                .record(key(caller, id), guard.preliminaryDeadline(deadlineNanos))
                                                .thenApply(Optional::isEmpty)
                                        : completed(false))
                        .thenCompose(hasEnded -> hasEnded
                                ? guard.audited(
                                        "setStatus",
                                        Map.of("instance", id.value(), "status", "up", "reason", "the lease has ended"),
                                        context,
                                        cluster.get()
                                                .coordinator()
                                                .setStatus(key(caller, id), InstanceStatus.UP, "", deadlineNanos))
                                : CompletableFuture.completedFuture(null)));
    }

    public static void checkReason(String text) {
        if (text.length() > REASON_BYTES_MAX || Utf8.length(text) > REASON_BYTES_MAX) {
            throw new InvalidArgument("reason", "must be at most " + REASON_BYTES_MAX + " bytes of UTF-8");
        }
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw new InvalidArgument("reason", "must not contain control characters");
        }
    }

    /** Counts the status overrides requested through this node. A cached snapshot is stale once this changes. */
    public long statusOverrideCount() {
        return statusOverrideCount.get();
    }

    // ------------------------------------------------------------ cluster and node status

    /** Returns the members that this node knows of. */
    public CompletionStage<List<Member>> members(CallContext context) {
        return guard.read(
                context,
                Permissions.ANY_TOKEN,
                deadlineNanos -> completed(cluster.get().view().members()));
    }

    /**
     * Returns the ids of the nodes that own a tag, primary first.
     *
     * @return fails with {@link InvalidArgument} if the tag is malformed
     */
    public CompletionStage<List<String>> owners(String tag, CallContext context) {
        return guard.read(
                context,
                Permissions.ANY_TOKEN,
                (deadlineNanos, caller) -> completed(cluster.get()
                        .view()
                        .owners(StoreKeys.key(caller.namespace(), DiscoveryService.canonical(() -> "tag", tag)))));
    }

    private static <T> CompletionStage<T> completed(T value) {
        return CompletableFuture.completedFuture(value);
    }

    /** Returns the node's status. Works in every phase. */
    public NodeStatus status() {
        boolean up = guard.isReady();
        return new NodeStatus(
                node.id(),
                node.version(),
                up && cluster.get().isReady(),
                node.replicas(),
                store.entryCount(),
                store.instanceCount(),
                up ? closures.get().version() : "none",
                Duration.ofNanos(ticker.getAsLong() - node.startedNanos()),
                node.clusterId().get());
    }

    /** Returns the node's status for a remote caller. Counts are -1 if the caller lacks the read scope. */
    public NodeStatus status(CallContext context) {
        NodeStatus status = status();
        boolean reads;
        try {
            reads = guard.caller(context).in(Namespace.DEFAULT).has(Scope.READ); // the counts cover all namespaces
        } catch (Unauthorized | NotReady e) {
            reads = false; // readiness is reported to every caller, in every phase
        }
        return reads
                ? status
                : new NodeStatus(
                        status.id(),
                        status.version(),
                        status.ready(),
                        status.replicas(),
                        WITHHELD,
                        WITHHELD,
                        "",
                        status.uptime());
    }
}
