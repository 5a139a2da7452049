// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.registration;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.ChangeVerdict;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotFound;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.service.gateway.AuditEntry;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.gateway.WithdrawalCheck;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Overrides or deregisters instances only if that is safe for their callers. */
public final class SafeChangeService {
    /** Includes the wait for other conditional changes. */
    private static final Duration DEADLINE_DEFAULT = Duration.ofSeconds(60);

    private static final int CONCURRENT_WRITES_MAX = 64;

    private final RequestGuard guard;
    private final RegistryService registry;

    public SafeChangeService(RequestGuard guard, RegistryService registry) {
        this.guard = guard;
        this.registry = registry;
    }

    /**
     * Judges a change as a whole, and applies it before the next conditional change is judged. If a write fails, some of the instances
     * may have changed, and the call can be repeated.
     *
     * @return fails with {@link io.tagbahn.model.NotReady} without a majority, unless this is a dry run
     */
    public CompletionStage<ChangeVerdict> change(InstanceChange change, CallContext context) {
        Permission permission =
                change.action() instanceof InstanceChange.Deregister ? Permissions.DEREGISTER : Permissions.OPERATE;
        boolean isDryRun = change.options().dryRun();
        CompletionStage<ChangeVerdict> done =
                guard.admit(context, permission, DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
                    if (!change.action().mayWithdraw()) {
                        return isDryRun
                                ? CompletableFuture.completedFuture(ChangeVerdict.SAFE)
                                : apply(change, context, () -> {}, deadlineNanos);
                    }
                    WithdrawalCheck check = gateway.withdrawalCheck(change, deadlineNanos);
                    if (isDryRun) {
                        return check.preview();
                    }
                    return gateway.ontologies()
                            .exclusively(
                                    locked -> applyIfSafe(
                                            check, () -> apply(change, context, locked::checkLockHeld, deadlineNanos)),
                                    deadlineNanos);
                });
        return isDryRun
                ? done
                : guard.auditor()
                        .record(
                                "changeInstances",
                                details(change),
                                context,
                                done,
                                verdict -> verdict.isSafe() ? AuditEntry.DONE : "refused");
    }

    private static CompletionStage<ChangeVerdict> applyIfSafe(
            WithdrawalCheck check, Supplier<CompletionStage<ChangeVerdict>> apply) {
        return check.run()
                .thenCompose(verdict -> verdict.isSafe() ? apply.get() : CompletableFuture.completedFuture(verdict))
                .thenApply(verdict -> {
                    if (verdict.isSafe()) {
                        check.recordWaivers();
                    }
                    return verdict;
                });
    }

    /** Each write has an audit entry of its own, so this one names only the first instance. */
    private static Map<String, String> details(InstanceChange change) {
        Map<String, String> details = new TreeMap<>();
        details.put("instance", change.ids().get(0).value());
        details.put("instances", Integer.toString(change.ids().size()));
        AuditEntry.addWaivers(details, change.options());
        return details;
    }

    private CompletionStage<ChangeVerdict> apply(
            InstanceChange change, CallContext context, Runnable checkLock, long deadlineNanos) {
        List<InstanceId> ids = change.ids();
        Set<InstanceId> changed = ConcurrentHashMap.newKeySet();
        CompletionStage<Void> written = CompletableFuture.completedFuture(null);
        for (int from = 0; from < ids.size(); from += CONCURRENT_WRITES_MAX) {
            List<InstanceId> batch = ids.subList(from, Math.min(ids.size(), from + CONCURRENT_WRITES_MAX));
            written = written.thenCompose(previous -> {
                checkLock.run();
                // A write must not outlive the lock if this node is paused.
                long leftNanos =
                        Math.min(deadlineNanos - guard.nanoTime(), RequestGuard.WRITE_DEADLINE_DEFAULT.toNanos());
                CallContext timed = context.withDeadline(Duration.ofNanos(Math.max(0, leftNanos)));
                return CompletableFuture.allOf(batch.stream()
                        .map(id -> write(id, change.action(), timed, changed))
                        .toArray(CompletableFuture<?>[]::new));
            });
        }
        return written.thenApply(done -> new ChangeVerdict(
                List.of(), List.of(), 0, ids.stream().filter(changed::contains).toList()));
    }

    private CompletableFuture<Void> write(
            InstanceId id, InstanceChange.Action action, CallContext context, Set<InstanceId> changed) {
        return registry.change(id, action, context)
                .thenRun(() -> changed.add(id))
                .exceptionallyCompose(error -> Futures.cause(error) instanceof NotFound
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(error))
                .toCompletableFuture();
    }
}
