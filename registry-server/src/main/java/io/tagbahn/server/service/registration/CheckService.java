// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.registration;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.health.CheckKey;
import io.tagbahn.server.health.cluster.HealthChecker;
import io.tagbahn.server.protocol.CheckResult;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.service.gateway.RequestGuard;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Receives the reports of TTL checks. */
public final class CheckService {

    private final RequestGuard guard;
    private final Supplier<Cluster> cluster;
    private final Supplier<HealthChecker> health;

    public CheckService(RequestGuard guard, Supplier<Cluster> cluster, Supplier<HealthChecker> health) {
        this.guard = guard;
        this.cluster = cluster;
        this.health = health;
    }

    /**
     * Sets the status of a TTL check and restarts its TTL.
     *
     * @return fails with {@link NotFound} if the instance has no such TTL check
     */
    public CompletionStage<Void> report(CheckKey check, CheckStatus status, String output, CallContext context) {
        return guard.write(context, Permissions.REGISTER, (deadlineNanos, caller) -> {
            CheckKey key = new CheckKey(StoreKeys.key(caller.namespace(), check.instance()), check.checkId());
            CompletionStage<Void> allowed = caller.isUnlimited()
                    ? CompletableFuture.completedFuture(null)
                    : cluster.get()
                            .record(key.instance(), guard.preliminaryDeadline(deadlineNanos))
                            .thenApply(known ->
                                    known.orElseThrow(() -> unknown(key)).plain())
                            .thenAccept(record ->
                                    guard.check(caller, Permissions.modify(record.instance(), record.entries())));
            String cut = new CheckResult(key.checkId(), status, output, 0).output();
            return allowed.thenCompose(done -> health.get().route(key, status, cut, deadlineNanos))
                    .thenAccept(accepted -> {
                        if (!accepted) {
                            throw unknown(key);
                        }
                    });
        });
    }

    private static NotFound unknown(CheckKey key) {
        return new NotFound("instance " + key.instance() + " has no TTL check " + key.checkId());
    }
}
