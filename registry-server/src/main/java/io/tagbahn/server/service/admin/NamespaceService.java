// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.admin;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NamespaceStatus;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Scope;
import io.tagbahn.server.access.Grants;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.namespace.cluster.NamespaceReplicator;
import io.tagbahn.server.service.gateway.RequestGuard;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists, defines and deletes namespaces. The namespace of the request itself plays no part. */
public final class NamespaceService {

    private final RequestGuard guard;
    private final Supplier<NamespaceReplicator> replicator;

    public NamespaceService(RequestGuard guard, Supplier<NamespaceReplicator> replicator) {
        this.guard = guard;
        this.replicator = replicator;
    }

    /**
     * Returns the namespaces in which the caller has any scope, sorted by name.
     *
     * @param withCounts whether to count the instances of those that the caller may read in full
     */
    public CompletionStage<List<NamespaceStatus>> list(boolean withCounts, CallContext context) {
        return guard.read(context.withNamespace(Namespace.DEFAULT), Permissions.ANY_TOKEN, (deadlineNanos, gateway) -> {
            Principal caller = gateway.caller();
            if (!replicator.get().isReady()) {
                throw new NotReady(
                        "node is still loading the cluster's namespaces", Optional.of(RequestGuard.NOT_READY_RETRY));
            }
            guard.namespaces().checkCaughtUp();
            return withCounts
                    ? replicator.get().countInstances().thenApply(counts -> list(caller, Optional.of(counts)))
                    : CompletableFuture.completedFuture(list(caller, Optional.empty()));
        });
    }

    private List<NamespaceStatus> list(Principal caller, Optional<Map<Namespace, Integer>> counts) {
        List<NamespaceStatus> usable = new ArrayList<>();
        for (NamespaceInfo definition : guard.namespaces().all()) {
            Namespace name = definition.name();
            Principal user = caller.in(name);
            if (Stream.of(Scope.READ, Scope.REGISTER, Scope.OPERATE).anyMatch(user::has)) {
                OptionalInt instances = counts.isPresent() && user.isUnlimited(Scope.READ)
                        ? OptionalInt.of(counts.get().getOrDefault(name, 0))
                        : OptionalInt.empty();
                usable.add(new NamespaceStatus(definition, replicator.get().isTerminating(name), instances));
            }
        }
        return usable;
    }

    /** Creates a namespace or replaces its definition. */
    public CompletionStage<Void> put(NamespaceInfo definition, CallContext context) {
        return putAll(List.of(definition), context);
    }

    /** Creates or replaces several namespaces in one write. The caller must be able to read each fallback that it adds. */
    public CompletionStage<Void> putAll(List<NamespaceInfo> definitions, CallContext context) {
        if (definitions.isEmpty() || definitions.size() > NamespaceInfo.BATCH_MAX) {
            throw new InvalidArgument(
                    "definitions", "must have 1 to " + NamespaceInfo.BATCH_MAX + " entries, got " + definitions.size());
        }
        CompletionStage<Void> done = manage(
                context,
                (deadlineNanos, gateway) -> replicator
                        .get()
                        .put(
                                definitions,
                                added -> Grants.checkUsableAsFallback(gateway.caller(), added),
                                deadlineNanos));
        for (NamespaceInfo definition : definitions) {
            done = guard.auditor().record("putNamespace", auditDetails(definition), context, done);
        }
        return done;
    }

    private static Map<String, String> auditDetails(NamespaceInfo definition) {
        Map<String, String> details = new LinkedHashMap<>();
        details.put("namespace", definition.name().name());
        details.put(
                "fallback", definition.fallback().stream().map(Namespace::name).collect(Collectors.joining(",")));
        definition.instancesMax().ifPresent(limit -> details.put("instancesMax", String.valueOf(limit)));
        return details;
    }

    /** @param force whether to delete its instances too; otherwise it must have none */
    public CompletionStage<Void> delete(Namespace name, boolean force, CallContext context) {
        Map<String, String> details = new LinkedHashMap<>();
        details.put("namespace", name.name());
        details.put("force", String.valueOf(force));
        CompletionStage<Void> done = manage(
                context,
                (deadlineNanos, gateway) -> force
                        ? replicator.get().deleteWithInstances(name, deadlineNanos)
                        : replicator.get().deleteIfEmpty(name, deadlineNanos));
        return guard.auditor().record("deleteNamespace", details, context, done);
    }

    private CompletionStage<Void> manage(CallContext context, RequestGuard.GatewayCall<Void> change) {
        return guard.admit(
                context.withNamespace(Namespace.DEFAULT),
                Permissions.MANAGE_NAMESPACES,
                RequestGuard.WRITE_DEADLINE_DEFAULT,
                change);
    }
}
