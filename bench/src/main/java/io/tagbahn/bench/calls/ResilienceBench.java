// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import io.tagbahn.bench.harness.ClusterStarter;
import io.tagbahn.bench.harness.Progress;
import io.tagbahn.bench.harness.RunningCluster;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.model.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Compares resilience policies against backends that leak memory and are killed and restarted. */
public final class ResilienceBench {

    private static final Duration WARM_UP = Duration.ofSeconds(1);

    private final ResiliencePlan plan;

    private ResilienceBench(ResiliencePlan plan) {
        this.plan = plan;
    }

    public static List<ResilienceRow> run(ResiliencePlan plan, ClusterStarter clusters, Progress progress) {
        ResilienceBench bench = new ResilienceBench(plan);
        progress.at(0, "starting the registry");
        try (RunningCluster cluster = clusters.start(1, 1, List.of())) {
            HostPort registry = cluster.nodes().get(0).address();
            List<ResilienceRow> rows = new ArrayList<>();
            for (Policy policy : plan.policies()) {
                progress.at((double) rows.size() / plan.policies().size(), "calls with policy " + policy);
                rows.add(bench.measure(registry, policy));
            }
            progress.at(1, "done");
            return rows;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** Starts fresh backends, so that every policy begins from the same state. */
    private ResilienceRow measure(HostPort registry, Policy policy) throws IOException, InterruptedException {
        List<SupervisedBackend> backends = new ArrayList<>();
        HttpCalls http = new HttpCalls();
        try (RegistryClient client = RegistryClient.connect(registry.toString())) {
            for (int number = 0; number < plan.backends(); number++) {
                backends.add(new SupervisedBackend(registry, number, plan));
            }
            for (SupervisedBackend backend : backends) {
                backend.supervise();
            }
            warmUp(client, http, backends);
            try (Caller caller = Caller.of(client, CallTarget.named(LeakingBackend.SERVICE), policy.config(plan))) {
                awaitAll(caller, backends);
                CallLoad.Outcome outcome = CallLoad.offer(
                        plan.ratePerSecond(),
                        plan.duration(),
                        () -> caller.callAsync(
                                Idempotency.IDEMPOTENT,
                                host -> http.getAsync(host.address(), "/work", host.remaining())));
                return new ResilienceRow(
                        policy,
                        outcome,
                        caller.counters(),
                        backends.stream().mapToInt(SupervisedBackend::restarts).sum());
            }
        } finally {
            for (SupervisedBackend backend : backends) {
                backend.close();
            }
        }
    }

    /** Warms up this process's JIT before the measurement. */
    private void warmUp(RegistryClient client, HttpCalls http, List<SupervisedBackend> backends)
            throws InterruptedException {
        try (Caller caller = Caller.of(client, CallTarget.named(LeakingBackend.SERVICE), Policy.ALL.config(plan))) {
            awaitAll(caller, backends);
            CallLoad.offer(
                    50,
                    WARM_UP,
                    () -> caller.callAsync(
                            Idempotency.IDEMPOTENT,
                            host -> http.getAsync(host.address(), LeakingBackend.HEALTH, host.remaining())));
        }
    }

    /** Compares addresses, because the previous policy's dead backends are still registered under the same ids. */
    private static void awaitAll(Caller caller, List<SupervisedBackend> backends) throws InterruptedException {
        Set<HostPort> addresses =
                backends.stream().map(SupervisedBackend::address).collect(Collectors.toSet());
        Patience.await(
                "the backends to register",
                () -> caller.hosts().stream()
                        .map(host -> host.instance().address())
                        .collect(Collectors.toSet())
                        .equals(addresses));
    }
}
