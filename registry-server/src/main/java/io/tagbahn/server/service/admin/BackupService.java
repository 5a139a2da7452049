// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.admin;

import io.tagbahn.model.AdminState;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Page;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.TokenLine;
import io.tagbahn.server.access.cluster.TokenReplicator;
import io.tagbahn.server.access.cluster.TokenTable;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.replica.BroadcastResult;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.OverridePage;
import io.tagbahn.server.protocol.PersistentPage;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.registration.RegistryService;
import io.tagbahn.server.store.Buckets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Exports the state that nobody would send again, and imports what has no write method of its own. */
public final class BackupService {

    private static final Duration DEADLINE = RequestGuard.WRITE_DEADLINE_DEFAULT;

    // A cursor of the admin state is one of these prefixes and the last id.
    private static final String TOKENS = "token:";
    private static final String OVERRIDES = "override:";

    private final RequestGuard guard;
    private final Supplier<Cluster> cluster;
    private final TokenTable tokens;
    private final Supplier<TokenReplicator> replicator;

    public BackupService(
            RequestGuard guard, Supplier<Cluster> cluster, TokenTable tokens, Supplier<TokenReplicator> replicator) {
        this.guard = guard;
        this.cluster = cluster;
        this.tokens = tokens;
        this.replicator = replicator;
    }

    /** Returns a page of the namespace's persistent registrations, as the requests that created them. */
    public CompletionStage<Page<List<RegisterRequest>>> persistentRegistrations(
            Optional<String> cursor, CallContext context) {
        return guard.admitted(
                context,
                Permissions.EXPORT,
                DEADLINE,
                (deadlineNanos, caller) -> cluster.get()
                        .persistentRegistrations(cursor.map(id -> key(caller.namespace(), id)), deadlineNanos)
                        .thenCompose(page -> registrations(page, caller, deadlineNanos)));
    }

    /** Skips the pages that hold nothing for the caller, because a cursor must name an instance that it may see. */
    private CompletionStage<Page<List<RegisterRequest>>> registrations(
            PersistentPage page, Principal caller, long deadlineNanos) {
        List<RegisterRequest> requests = page.copies().stream()
                .flatMap(copy -> copy.record().stream())
                .filter(record -> StoreKeys.isIn(caller.namespace(), record.id().value()))
                .filter(record -> guard.mayExport(caller, record))
                .map(record -> request(record.plain()))
                .toList();
        if (requests.isEmpty() && page.next().isPresent()) {
            return cluster.get()
                    .self()
                    .persistent()
                    .page(Buckets.ALL, page.next(), deadlineNanos)
                    .thenCompose(next -> registrations(next, caller, deadlineNanos));
        }
        return CompletableFuture.completedFuture(new Page<>(
                requests,
                page.next()
                        .map(more -> requests.get(requests.size() - 1)
                                .instance()
                                .id()
                                .value())));
    }

    private static InstanceId key(Namespace namespace, String cursor) {
        try {
            return StoreKeys.key(namespace, new InstanceId(cursor));
        } catch (InvalidArgument e) {
            throw invalidCursor();
        }
    }

    private static InvalidArgument invalidCursor() {
        return new InvalidArgument("cursor", "must be the nextCursor of the previous page");
    }

    private static RegisterRequest request(Change.RecordCopy record) {
        String name = record.instance().serviceName().value();
        return new RegisterRequest(
                record.instance().withNamespace(Namespace.DEFAULT), // so that it can be sent to any namespace
                record.entries().stream()
                        .filter(entry -> !entry.equals(name))
                        .map(Tag::parse)
                        .toList(),
                Optional.empty(),
                RegisterMode.REPLACE,
                OptionalLong.of(record.generation()),
                true);
    }

    /**
     * Returns a page of the tokens or, after the last of them, of the namespace's status overrides. It needs a majority.
     * Tokens belong to the whole cluster, and only the default namespace's export has them.
     */
    public CompletionStage<Page<AdminState>> export(Optional<String> cursor, CallContext context) {
        CompletionStage<Page<AdminState>> page = administer(context, (deadlineNanos, caller) -> {
            Namespace namespace = caller.namespace();
            String from = cursor.orElse(namespace.isDefault() ? TOKENS : OVERRIDES);
            if (from.startsWith(TOKENS)) {
                return replicator
                        .get()
                        .pullFromMajority()
                        .thenApply(done -> tokensAfter(from.substring(TOKENS.length())));
            }
            if (!from.startsWith(OVERRIDES)) {
                throw invalidCursor();
            }
            Optional<InstanceId> after = Optional.of(from.substring(OVERRIDES.length()))
                    .filter(id -> !id.isEmpty())
                    .map(id -> key(namespace, id));
            return cluster.get()
                    .statusOverrides(after, deadlineNanos)
                    .thenCompose(stored -> overrides(namespace, stored, deadlineNanos));
        });
        return guard.audited("exportAdminState", Map.of(), context, page);
    }

    private Page<AdminState> tokensAfter(String id) {
        List<Token> page = tokens.current().after(id, AdminState.PART_SIZE_MAX);
        String next = page.size() < AdminState.PART_SIZE_MAX
                ? OVERRIDES
                : TOKENS + page.get(page.size() - 1).id();
        return new Page<>(new AdminState(page.stream().map(TokenLine::of).toList(), List.of()), Optional.of(next));
    }

    private CompletionStage<Page<AdminState>> overrides(Namespace namespace, OverridePage stored, long deadlineNanos) {
        List<AdminState.OverriddenStatus> active = stored.copies().stream()
                .filter(copy -> copy.override().status() != InstanceStatus.UP)
                .filter(copy -> StoreKeys.isIn(namespace, copy.id().value()))
                .map(copy -> new AdminState.OverriddenStatus(
                        StoreKeys.plain(copy.id()),
                        copy.override().status(),
                        copy.override().reason()))
                .toList();
        if (active.isEmpty() && stored.more()) {
            InstanceId last = stored.copies().get(stored.copies().size() - 1).id();
            return cluster.get()
                    .self()
                    .overrides(OptionalLong.empty(), Optional.of(last), deadlineNanos)
                    .thenCompose(next -> overrides(namespace, next, deadlineNanos));
        }
        List<AdminState.OverriddenStatus> page = active.subList(0, Math.min(active.size(), AdminState.PART_SIZE_MAX));
        boolean more = stored.more() || page.size() < active.size();
        return CompletableFuture.completedFuture(new Page<>(
                new AdminState(List.of(), page),
                more ? Optional.of(OVERRIDES + page.get(page.size() - 1).id()) : Optional.empty()));
    }

    /**
     * Adds tokens and sets status overrides in the namespace, also of instances that are not registered. A revoked token stays revoked.
     *
     * @return fails with {@link InvalidArgument}, before anything has changed, if a token or reason is malformed, and
     *     with {@link NotReady} if a token has rules and not every member supports them
     */
    public CompletionStage<Void> restore(AdminState state, CallContext context) {
        CompletionStage<Void> done = administer(context, (deadlineNanos, caller) -> {
            if (state.size() > AdminState.PART_SIZE_MAX) {
                throw new InvalidArgument(
                        "state",
                        "must have at most " + AdminState.PART_SIZE_MAX + " tokens and overrides, got " + state.size()
                                + "; split them across several calls");
            }
            List<Token> parsed = state.tokens().stream().map(TokenLine::read).toList();
            state.overrides().forEach(override -> RegistryService.checkReason(override.reason()));
            state.overrides().forEach(override -> StoreKeys.key(caller.namespace(), override.id()));
            List<CompletableFuture<Void>> writes = new ArrayList<>();
            if (!parsed.isEmpty()) {
                writes.add(restoreTokens(parsed, deadlineNanos).toCompletableFuture());
            }
            for (AdminState.OverriddenStatus override : state.overrides()) {
                InstanceId key = StoreKeys.key(caller.namespace(), override.id());
                Supplier<CompletionStage<Void>> write = () -> cluster.get()
                        .coordinator()
                        .restoreStatus(key, override.status(), override.reason(), deadlineNanos);
                writes.add(guard.namespaces()
                        .gate()
                        .setStatus(key, deadlineNanos, write)
                        .toCompletableFuture());
            }
            return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new));
        });
        return guard.audited("importAdminState", Map.of("state", state.toString()), context, done);
    }

    private CompletionStage<Void> restoreTokens(List<Token> restored, long deadlineNanos) {
        CompletionStage<Void> supported =
                restored.stream().allMatch(token -> token.info().rules().isEmpty())
                        ? CompletableFuture.completedFuture(null)
                        : replicator.get().requireRuleSupport(deadlineNanos);
        return supported.thenCompose(confirmed ->
                replicator.get().replicate(restored, deadlineNanos).thenAccept(BroadcastResult::requireDurable));
    }

    private <T> CompletionStage<T> administer(CallContext context, RequestGuard.AuthenticatedCall<T> call) {
        return guard.admitted(context, Permissions.ADMINISTER, DEADLINE, (deadlineNanos, caller) -> {
            if (!cluster.get().isReady()) {
                throw new NotReady(
                        "node is still loading the cluster's tokens and status overrides",
                        Optional.of(RequestGuard.NOT_READY_RETRY));
            }
            return call.start(deadlineNanos, caller);
        });
    }
}
