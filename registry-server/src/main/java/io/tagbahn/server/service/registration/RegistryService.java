// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.registration;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Member;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NodeReport;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.PartialHeartbeat;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Registrant;
import io.tagbahn.model.Scope;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagWarning;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.access.ReservedKeys;
import io.tagbahn.server.cluster.write.WriteResult;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.service.gateway.AuditEntry;
import io.tagbahn.server.service.gateway.DenialLog;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.lookup.DiscoveryService;
import io.tagbahn.server.store.Utf8;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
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

    private static final int WITHHELD = -1;

    private final NodeInfo node;
    private final ServiceLimits limits;

    private final RequestGuard guard;

    private final AtomicLong statusOverrideCount = new AtomicLong();

    public RegistryService(RequestGuard guard, NodeInfo node, ServiceLimits limits) {
        this.guard = guard;
        this.node = node;
        this.limits = limits;
    }

    // ------------------------------------------------------------ writes

    /**
     * Registers an instance under its service name and tags.
     *
     * @return fails with {@link InvalidArgument}, {@link StaleGeneration} or {@link NotFound}
     */
    public CompletionStage<LeaseGrant> register(RegisterRequest request, CallContext context) {
        return register(request, Registrant.UNKNOWN, context);
    }

    /** Registers an instance for a client that says whether its process is new. */
    public CompletionStage<LeaseGrant> register(RegisterRequest request, Registrant registrant, CallContext context) {
        return grant(
                request,
                context,
                (deadlineNanos, gateway) -> registrant == Registrant.RESTORE
                        ? gateway.writes().register(request, registrant, deadlineNanos)
                        : gateway.writes().register(callable(request), registrant, deadlineNanos));
    }

    /** Registers an instance for the API of another registry, which has set the metadata keys that it reserves. */
    public CompletionStage<LeaseGrant> register(RegisterRequest request, ReservedKeys keys, CallContext context) {
        return grant(
                request,
                context,
                (deadlineNanos, gateway) -> gateway.writes().register(callable(request), keys, deadlineNanos));
    }

    /** Refuses a new wildcard host. An instance that an earlier release has stored with one can still be changed and restored. */
    private static RegisterRequest callable(RegisterRequest request) {
        if (request.mode() == RegisterMode.REPLACE) {
            request.instance().host().refuseWildcard("host");
        }
        return request;
    }

    /**
     * Replaces a registration with one that was derived from it. Of several such changes at different nodes, only one
     * succeeds.
     *
     * @param request its generation must be one above that of the registration that was read
     * @return fails with {@link StaleGeneration} if another write came first
     */
    public CompletionStage<LeaseGrant> update(RegisterRequest request, ReservedKeys keys, CallContext context) {
        return grant(
                request, context, (deadlineNanos, gateway) -> gateway.writes().update(request, keys, deadlineNanos));
    }

    private CompletionStage<LeaseGrant> grant(
            RegisterRequest request, CallContext context, RequestGuard.GatewayCall<WriteResult> write) {
        CompletionStage<LeaseGrant> granted =
                guard.write(context, Permissions.registerAs(request.instance()), (deadlineNanos, gateway) -> {
                    CompletionStage<WriteResult> done = write.start(deadlineNanos, gateway);
                    // Computed while the write is in flight.
                    List<TagWarning> warnings = warnings(request);
                    return done.thenApply(written -> new LeaseGrant(
                            request.instance().id(),
                            written.generation(),
                            written.lease(),
                            written.lease().dividedBy(3),
                            written.copiesMade(),
                            written.copiesWanted(),
                            joinWarnings(RegistrationWarnings.ofInstance(request, written), warnings),
                            request.persistent()));
                });
        return DenialLog.observe(granted, denial -> logDenied(request.instance(), context, denial));
    }

    private void logDenied(Instance instance, CallContext context, Unauthorized denial) {
        Map<String, String> details = new LinkedHashMap<>();
        details.put("instance", instance.id().toString());
        details.put("service", instance.serviceName().value());
        guard.denialLog().record("register", details, context, denial);
    }

    private static List<TagWarning> joinWarnings(List<TagWarning> ofInstance, List<TagWarning> ofTags) {
        return ofInstance.isEmpty()
                ? ofTags
                : Stream.concat(ofInstance.stream(), ofTags.stream())
                        .limit(WARNINGS_MAX)
                        .toList();
    }

    private List<TagWarning> warnings(RegisterRequest request) {
        List<TagWarning> warnings = new ArrayList<>();
        RegistrationWarnings.ofDescription(request).ifPresent(warnings::add);
        int bytes = 0;
        TermClosure closure = guard.closureIfCurrent().orElseGet(TermClosure::empty);
        int checked = 0;
        Tag lastCleanTag = null;
        RegistrationWarnings likelyMistakes = new RegistrationWarnings(request, closure);
        for (Tag tag : request.tags()) {
            List<TagWarning> tagWarnings = TagWarning.allOf(tag, lastCleanTag);
            lastCleanTag = tagWarnings.isEmpty() ? tag : lastCleanTag;
            Optional<TagWarning> unexpanded = RegistrationWarnings.ofTag(tag);
            if (unexpanded.isPresent()) {
                tagWarnings = List.of(unexpanded.get());
            } else if (closure.hasOntologies() && checked++ < TAGS_CHECKED_MAX) {
                tagWarnings = new ArrayList<>(tagWarnings);
                tagWarnings.addAll(likelyMistakes.ofTerms(tag));
                if (checked == 1 && request.mode() != RegisterMode.REMOVE) {
                    tagWarnings.addAll(closure.valueWarnings(request.tags()));
                }
            }
            for (TagWarning warning : tagWarnings) {
                if (likelyMistakes.isRepeated(warning)) {
                    continue;
                }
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
        CompletionStage<HeartbeatResult> renewed =
                guard.write(context, Permissions.REGISTER, (deadlineNanos, gateway) -> {
                    if (leases.size() > limits.leasesPerHeartbeatMax()) {
                        throw new InvalidArgument(
                                "leases",
                                "must contain at most " + limits.leasesPerHeartbeatMax() + " leases, got "
                                        + leases.size() + "; split them across several calls");
                    }
                    return gateway.writes().renew(leases, deadlineNanos);
                });
        return DenialLog.observe(renewed, denial -> {
            List<LeaseRef> denied =
                    denial.leases().map(PartialHeartbeat::denied).orElse(leases);
            guard.denialLog()
                    .recordHeartbeat(denied.stream().map(LeaseRef::instanceId).toList(), context, denial);
        });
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
        boolean audited = lease.generation() == 0
                || guard.auditor().isOperator(context)
                || guard.auditor().isPersistent(id, context);
        CompletionStage<Boolean> done = guard.write(context, Permissions.DEREGISTER, (deadlineNanos, gateway) -> {
            boolean fails =
                    ifUnregistered == IfUnregistered.FAIL && gateway.caller().has(Scope.READ);
            return gateway.writes()
                    .deregister(lease, audited || fails, deadlineNanos)
                    .thenApply(existed -> {
                        if (fails && !existed) {
                            throw new NotFound("instance " + id + " is not registered");
                        }
                        return existed;
                    });
        });
        CompletionStage<Boolean> logged = audited
                ? guard.auditor()
                        .record(
                                "deregister",
                                Map.of("instance", id.value()),
                                context,
                                done,
                                existed -> existed ? AuditEntry.DONE : NotFound.class.getSimpleName())
                : done;
        return logged.thenAccept(existed -> {});
    }

    /**
     * Overrides an instance's status.
     *
     * @return fails with {@link NotFound} or {@link InvalidArgument}
     */
    public CompletionStage<Void> setStatus(
            InstanceId id, InstanceStatus status, Optional<String> reason, CallContext context) {
        CompletionStage<Void> done = guard.write(
                        context,
                        Permissions.OPERATE,
                        (deadlineNanos, gateway) ->
                                gateway.writes().setStatus(id, status, reason.orElse(""), deadlineNanos))
                .whenComplete((nothing, error) -> statusOverrideCount.incrementAndGet());
        Map<String, String> details = new LinkedHashMap<>();
        details.put("instance", id.value());
        details.put("status", status.toString().toLowerCase(Locale.ROOT));
        reason.ifPresent(why -> details.put("reason", why));
        return guard.auditor().record("setStatus", details, context, done);
    }

    /**
     * Overrides an instance's weight, or clears the override if no weight is given.
     *
     * @return fails with {@link NotFound} or {@link InvalidArgument}
     */
    public CompletionStage<Void> setWeight(
            InstanceId id, OptionalInt weight, Optional<String> reason, CallContext context) {
        CompletionStage<Void> done = guard.write(
                        context,
                        Permissions.OPERATE,
                        (deadlineNanos, gateway) ->
                                gateway.writes().setWeight(id, weight, reason.orElse(""), deadlineNanos))
                .whenComplete((nothing, error) -> statusOverrideCount.incrementAndGet());
        Map<String, String> details = new LinkedHashMap<>();
        details.put("instance", id.value());
        details.put("weight", weight.isPresent() ? Integer.toString(weight.getAsInt()) : "cleared");
        reason.ifPresent(why -> details.put("reason", why));
        return guard.auditor().record("setWeight", details, context, done);
    }

    /**
     * Clears the override that an earlier instance has left on the id of a new one. Does nothing while the id is registered.
     * Requires the permission to make the registration, but not the operate scope.
     *
     * @param endsWithLease selects, by its reason, an override that was meant to last only as long as its instance
     */
    public CompletionStage<Void> endOverrideOfPredecessor(
            RegisterRequest request, Predicate<String> endsWithLease, CallContext context) {
        Permission permission = Permissions.registerAs(request.instance())
                .and(Permissions.register(request.instance(), request.tags(), 0));
        return guard.write(
                context,
                permission,
                (deadlineNanos, gateway) ->
                        gateway.writes().endOverrideOfPredecessor(request, endsWithLease, deadlineNanos));
    }

    /** Calls {@link #setStatus}, {@link #setWeight} or {@link #deregisterExisting}. */
    public CompletionStage<Void> change(InstanceId id, InstanceChange.Action action, CallContext context) {
        if (action instanceof InstanceChange.SetStatus override) {
            return setStatus(id, override.status(), override.reason(), context);
        }
        if (action instanceof InstanceChange.SetWeight override) {
            return setWeight(id, override.weight(), override.reason(), context);
        }
        return deregisterExisting(new LeaseRef(id, ((InstanceChange.Deregister) action).generation()), context);
    }

    /** Counts the overrides requested through this node. A cached snapshot is stale once this changes. */
    public long statusOverrideCount() {
        return statusOverrideCount.get();
    }

    // ------------------------------------------------------------ cluster and node status

    /** Returns the members that this node knows of. */
    public CompletionStage<List<Member>> members(CallContext context) {
        return guard.read(
                context,
                Permissions.ANY_TOKEN,
                deadlineNanos -> completed(guard.data().members()));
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
                (deadlineNanos, gateway) -> completed(gateway.owners(DiscoveryService.canonical(() -> "tag", tag))));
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
                guard.isServing(),
                node.replicas().getAsInt(),
                guard.data().entryCount(),
                guard.data().instanceCount(),
                up ? guard.data().ontologyVersion() : "none",
                Duration.ofNanos(guard.nanoTime() - node.startedNanos()),
                node.clusterId().get(),
                up ? guard.data().voters() : List.of(),
                Optional.of(up && guard.data().hasMajority()));
    }

    /** Like {@link #status(CallContext)}, with the memory of registrations for a caller that may see the counts. */
    public NodeReport report(CallContext context) {
        NodeStatus status = status(context);
        return new NodeReport(
                status,
                status.instances() == WITHHELD
                        ? Optional.empty()
                        : Optional.of(guard.data().memory()));
    }

    /** Returns the node's status for a remote caller. Counts are -1 if the caller lacks the read scope. */
    public NodeStatus status(CallContext context) {
        NodeStatus status = status();
        List<String> voters;
        try {
            Principal caller = guard.caller(context);
            if (caller.in(Namespace.DEFAULT).has(Scope.READ)) {
                return status; // the counts cover all namespaces
            }
            voters = caller.isNobody() ? List.of() : status.voters();
        } catch (Unauthorized | NotReady e) {
            voters = List.of(); // readiness is reported to every caller, in every phase
        }
        return new NodeStatus(
                status.id(),
                status.version(),
                status.ready(),
                status.replicas(),
                WITHHELD,
                WITHHELD,
                "",
                status.uptime(),
                Optional.empty(),
                voters,
                status.hasMajority());
    }

    /** Returns the scopes that the caller has in the request's namespace, whatever their limits; none if its token is invalid. */
    public List<Scope> scopes(CallContext context) {
        try {
            Principal caller = guard.caller(context);
            return Stream.of(Scope.values())
                    .filter(scope ->
                            scope == Scope.ONTOLOGY ? Permissions.mayChangeOntologies(caller) : caller.has(scope))
                    .toList();
        } catch (Unauthorized | NotReady e) {
            return List.of();
        }
    }
}
