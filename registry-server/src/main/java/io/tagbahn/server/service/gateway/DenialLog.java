// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.cluster.replica.LeaseEventLog;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Writes denied registrations and heartbeats to {@code denied.log}. Those that succeed are not audited. */
public final class DenialLog {

    /** The maximum number of leases that are remembered of one denied heartbeat, which anyone can send. */
    private static final int LEASES_MAX = 1_000;

    private final RequestGuard guard;

    DenialLog(RequestGuard guard) {
        this.guard = guard;
    }

    /** Returns a stage that completes like a request, after it has told the observer if the request was denied. */
    public static <T> CompletionStage<T> observe(CompletionStage<T> request, Consumer<Unauthorized> observer) {
        return request.whenComplete((result, error) -> {
            if (error != null && Futures.cause(error) instanceof Unauthorized denial) {
                observer.accept(denial);
            }
        });
    }

    public void record(String operation, Map<String, String> details, CallContext context, Unauthorized denial) {
        guard.auditor().record(operation, details, context, CompletableFuture.failedFuture(denial));
    }

    /** Logs a denied heartbeat, and remembers it as the cause in case one of its leases expires. */
    public void recordHeartbeat(List<InstanceId> ids, CallContext context, Unauthorized denial) {
        Map<String, String> details = new LinkedHashMap<>();
        ids.stream().findFirst().ifPresent(first -> details.put("instance", first.toString()));
        if (ids.size() > 1) {
            details.put("leases", Integer.toString(ids.size()));
        }
        record("heartbeat", details, context, denial);

        Namespace namespace = guard.auditor().namespace(context);
        if (!guard.namespaces().exists(namespace)) {
            return;
        }
        LeaseEventLog events = guard.data().store().leaseEvents();
        long nowMillis = guard.data().hybridMillis();
        ids.stream()
                .limit(LEASES_MAX)
                .filter(id -> !StoreKeys.isQualified(id.value()))
                .forEach(id -> events.denied(StoreKeys.key(namespace, id), denial.reason(), nowMillis));
    }
}
