// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.RegistryInventory;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Asks the registry which retained instances were deregistered or drained, and not merely lost in a restart. All results share
 * one call per namespace and interval. Thread-safe.
 */
final class Withdrawals {

    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** Collects the responses for one result, for as long as that retains instances. */
    static final class Request {
        private final Set<InstanceId> withdrawn = ConcurrentHashMap.newKeySet();
        private volatile boolean refused;

        /** Returns the instances that have been reported since the last call. */
        Set<InstanceId> takeWithdrawn() {
            Set<InstanceId> taken = Set.copyOf(withdrawn);
            withdrawn.removeAll(taken);
            return taken;
        }
    }

    private final PollingContext polling;

    /** Holds at most one entry per cached or watched result. */
    @GuardedBy("this")
    private final Map<Request, List<Instance>> waiting = new HashMap<>();

    Withdrawals(PollingContext polling) {
        this.polling = polling;
    }

    /** Includes instances, which are all from one namespace, in the next call. */
    synchronized void ask(Request request, List<Instance> missing) {
        if (missing.isEmpty() || request.refused) {
            return;
        }
        if (waiting.isEmpty()) {
            polling.afterAbout(INTERVAL, this::send);
        }
        waiting.put(request, missing);
    }

    private void send() {
        Map<Namespace, Map<Request, List<Instance>>> byNamespace = new HashMap<>();
        synchronized (this) {
            waiting.forEach((request, missing) -> byNamespace
                    .computeIfAbsent(missing.get(0).namespace(), first -> new HashMap<>())
                    .put(request, missing));
            waiting.clear();
        }
        byNamespace.forEach(this::send);
    }

    private void send(Namespace namespace, Map<Request, List<Instance>> requests) {
        List<InstanceId> ids = sample(requests.values().stream()
                .flatMap(List::stream)
                .map(Instance::id)
                .collect(Collectors.toSet()));
        CompletionStage<List<InstanceId>> call = polling.calls()
                .refresh((node, context) -> node.inventory().withdrawn(ids, context.withNamespace(namespace)));
        call.whenComplete((withdrawn, error) -> {
            if (error == null) {
                Set<InstanceId> reported = new HashSet<>(withdrawn);
                requests.forEach((request, missing) -> missing.stream()
                        .map(Instance::id)
                        .filter(reported::contains)
                        .forEach(request.withdrawn::add));
            } else if (isFinal(Failures.of(error))) {
                requests.keySet().forEach(request -> request.refused = true);
            }
        });
    }

    /** Returns as many ids as fit in a call. The others get their turn later, because a result asks again. */
    private List<InstanceId> sample(Set<InstanceId> all) {
        List<InstanceId> ids = new ArrayList<>(all);
        while (ids.size() > RegistryInventory.WITHDRAWN_IDS_MAX) {
            ids.set(polling.random().nextInt(ids.size()), ids.get(ids.size() - 1));
            ids.remove(ids.size() - 1);
        }
        return ids;
    }

    /** A node of an earlier release cannot tell, and a token need not be allowed to read a fallback directly. */
    private static boolean isFinal(RegistryException error) {
        return Failures.isNotAllowed(error) || (error instanceof RegistryFault fault && fault.isUnknownMethod());
    }
}
