// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.BulkheadConfig;
import io.tagbahn.client.calls.CallEvent;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.HostView;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.model.Instance;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One caller in virtual time, whose best provider is healthy, then faulty, and then healthy again. Times are in seconds. */
final class FailoverSimulation {

    static final int NO_LIMIT = Integer.MAX_VALUE;

    enum Fault {
        REFUSE,
        DROP,
        HANG,
        FAIL,
        REJECT,
        SLOW
    }

    /**
     * The traffic and the fault.
     *
     * @param replicas the hosts of the best provider, of which the first {@code faulty} have the fault
     * @param abandons whether clients cancel their calls after {@code patience}, long before the timeout
     * @param hasOthers whether there are two more providers, which are backups under a limit
     * @param isSole whether there is a single host, for which each seed keeps its scenario
     * @param reusesAddresses whether another service takes the address of each host soon after it has refused a connection
     */
    record Scenario(
            long seed,
            double rate,
            int replicas,
            int faulty,
            double latency,
            double patience,
            boolean abandons,
            Idempotency idempotency,
            int limit,
            Fault fault,
            boolean hasOthers,
            boolean isSole,
            boolean reusesAddresses) {

        static Scenario draw(long seed, boolean isSole) {
            RandomGenerator random = new SplittableRandom(seed);
            int replicas = isSole ? 1 : (int) logUniform(random, 1, 31);
            double latency = logUniform(random, 0.001, 30);
            double rate = logUniform(random, 0.1, 200);
            int faulty = random.nextBoolean() ? replicas : 1 + random.nextInt(replicas);
            double patience = Math.max(logUniform(random, isSole ? 1 : 0.2, 30), 2 * latency);
            // A call that is abandoned within a second says nothing about its host.
            boolean abandons = random.nextBoolean() && patience >= 1;
            return new Scenario(
                    seed,
                    rate,
                    replicas,
                    faulty,
                    latency,
                    patience,
                    abandons,
                    List.of(Idempotency.values()).get(random.nextInt(2)),
                    List.of(1, 1, 2, NO_LIMIT, NO_LIMIT).get(random.nextInt(5)),
                    List.of(Fault.values()).get(random.nextInt(Fault.values().length)),
                    !isSole && random.nextBoolean(),
                    isSole,
                    random.nextBoolean());
        }

        private static double logUniform(RandomGenerator random, double min, double max) {
            return min * Math.pow(max / min, random.nextDouble());
        }

        boolean hasHealthyHost() {
            return hasOthers || faulty < replicas;
        }

        double connectTimeout() {
            return Math.min(0.5, patience / 2);
        }

        double slowest() {
            return fault == Fault.SLOW ? Math.min(50 * latency, 0.9 * patience) : latency;
        }

        /** Returns the manual's bound: the last failure ends, the longest wait passes, and two probes succeed. */
        double recoveryTime() {
            return patience + 2 + Math.min(640 / rate, 300) + 2 * (latency + 1 / rate);
        }
    }

    /** What became of one call. */
    static final class Call {
        final List<Instance> tried = new ArrayList<>(1);
        final Set<Integer> executors = new HashSet<>();
        /** Whether it has met a faulty host whose breaker had not opened yet. */
        boolean metClosedBreaker;

        boolean isLost;
        /** Whether another service has executed it. */
        boolean isMisdirected;

        double started;
        double took = Double.POSITIVE_INFINITY;
    }

    final List<Call> all = new ArrayList<>();
    final List<Call> duringFault;
    final List<Call> duringRecovery;
    final List<Call> afterRecovery;

    /** The most calls that each faulty host had in flight. */
    final Map<Instance, Integer> peaks = new HashMap<>();

    private final Scenario scenario;
    private final SteppedTime time = new SteppedTime(0);
    private final TestingHosts feed = new TestingHosts();
    private final Map<Instance, Integer> inFlight = new HashMap<>();
    private final Set<Instance> opened = new HashSet<>();
    /** The hosts at whose addresses another service is registered while the fault lasts. */
    private final Set<Instance> displaced = new HashSet<>();

    private final Caller caller;
    private final int perHost;
    private boolean hasFault;
    /** Whether the fault affects the hosts of all providers. */
    private boolean isFaultTotal;

    FailoverSimulation(Scenario scenario) {
        this.scenario = scenario;
        // The bulkhead has its default size, unless the healthy traffic needs more.
        perHost = Math.max(
                64, (int) (1.5 * scenario.rate() * (scenario.slowest() + (scenario.fault() == Fault.DROP ? 0.5 : 0))));
        CallerConfig config = CallerConfig.defaults()
                .withBulkhead(
                        BulkheadConfig.defaults().withCallsMax(4 * perHost).withPerHostMax(perHost))
                .withTimeout(seconds(scenario.patience() * (scenario.abandons() ? 10 : 1)));
        feed.judgeRefusalsWith(new RefusedHosts((host, sinceRefusal) -> askRegistry(host), time, time));
        // With a sole host, a draw depends only on the time, so that different releases can be compared.
        RandomGenerator random = scenario.isSole()
                ? () -> new SplittableRandom(time.getAsLong()).nextLong()
                : new SplittableRandom(scenario.seed());
        caller = feed.caller(config, time, random, event -> {
            if (event instanceof CallEvent.BreakerChanged changed) {
                opened.add(changed.host());
            }
        });
        deploy(scenario.replicas());

        run(30 / scenario.rate() + 2 * scenario.latency());
        hasFault = true;
        duringFault = run((20 * scenario.replicas() + 700) / scenario.rate() + 3 * scenario.patience() + 10);
        hasFault = false;
        duringRecovery = run(scenario.recoveryTime());
        afterRecovery = run(200 / scenario.rate());
        time.pass(seconds(scenario.patience() + 1));
    }

    /** Lets all providers fail and recover, and later returns as many simultaneous calls as the bulkhead admits. */
    List<Call> burstAfterTotalOutage() {
        int replicas = Math.min(scenario.replicas(), 3); // more would admit all the calls of the bulkhead
        int hosts = replicas + 2;
        deploy(replicas);
        isFaultTotal = true;
        hasFault = true;
        run(20 * hosts / scenario.rate() + 3 * scenario.patience() + 10);
        hasFault = false;
        run(scenario.recoveryTime());
        time.pass(seconds(scenario.patience() + 1));
        List<Call> burst = IntStream.range(0, Math.min(4, hosts) * perHost)
                .mapToObj(i -> call())
                .toList();
        time.pass(seconds(scenario.patience() + 1));
        return burst;
    }

    static int providerOf(Instance host) {
        return (host.port() - 8000) / 100;
    }

    boolean isFaulty(Instance host) {
        return isFaultTotal || host.port() - 8000 < scenario.faulty();
    }

    List<HostView> hosts() {
        return caller.hosts();
    }

    private void deploy(int replicas) {
        List<List<Instance>> providers = IntStream.range(0, scenario.hasOthers() ? 3 : 1)
                .mapToObj(provider -> IntStream.range(0, provider == 0 ? replicas : 1)
                        .mapToObj(replica -> TestingHosts.host(100 * provider + replica))
                        .toList())
                .toList();
        if (scenario.limit() != NO_LIMIT) {
            feed.rank(new Ranking(
                    scenario.limit(),
                    providers.stream()
                            .flatMap(List::stream)
                            .collect(Collectors.toMap(Instance::id, host -> "p" + providerOf(host))),
                    providers.stream().skip(scenario.limit()).toList()));
        }
        feed.list(
                providers.stream().limit(scenario.limit()).flatMap(List::stream).toList());
    }

    private List<Call> run(double duration) {
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < duration * scenario.rate(); i++) {
            calls.add(call());
            time.pass(seconds(1 / scenario.rate()));
        }
        all.addAll(calls);
        return calls;
    }

    private Call call() {
        Call call = new Call();
        long startNanos = time.getAsLong();
        call.started = startNanos / 1e9;
        CompletableFuture<String> result = caller.callAsync(
                        scenario.idempotency(), host -> serve(call, host.instance()))
                .toCompletableFuture();
        var _ = result.whenComplete((value, error) -> {
            call.isLost = error != null;
            call.took = (time.getAsLong() - startNanos) / 1e9;
        });
        if (scenario.abandons()) {
            time.after(seconds(scenario.patience()), () -> result.cancel(true));
        }
        return call;
    }

    private CompletableFuture<Boolean> askRegistry(Instance host) {
        if (scenario.isSole() && !(hasFault && displaced.contains(host))) {
            return CompletableFuture.completedFuture(false); // a delay would change the draws that releases share
        }
        CompletableFuture<Boolean> verdict = new CompletableFuture<>();
        time.after(seconds(0.001), () -> verdict.complete(hasFault && displaced.contains(host)));
        return verdict;
    }

    private CompletableFuture<String> serve(Call call, Instance host) {
        call.tried.add(host);
        CompletableFuture<String> response = new CompletableFuture<>();
        boolean isHealthy = !hasFault || !isFaulty(host);
        if (isHealthy || scenario.fault() == Fault.SLOW) {
            call.executors.add(providerOf(host));
            double jitter = new SplittableRandom(time.getAsLong()).nextDouble(0.5, 1);
            time.after(
                    seconds(jitter * (isHealthy ? scenario.latency() : scenario.slowest())),
                    () -> response.complete("paid"));
            return response;
        }
        if (displaced.contains(host)) {
            call.isMisdirected = true;
            return CompletableFuture.completedFuture("refunded");
        } else if (scenario.fault() == Fault.REFUSE && scenario.reusesAddresses()) {
            time.after(seconds(scenario.latency() + 0.001), () -> displaced.add(host));
        }
        call.metClosedBreaker |= !opened.contains(host);
        peaks.merge(host, inFlight.merge(host, 1, Integer::sum), Math::max);
        var _ = response.whenComplete((value, error) -> inFlight.merge(host, -1, Integer::sum));
        switch (scenario.fault()) {
            case REFUSE -> failAfter(0.001, response, new NotSent("refused"));
            case DROP -> failAfter(scenario.connectTimeout(), response, new NotSent("connect timed out"));
            case REJECT -> failAfter(0.001, response, new HostRejected("429"));
            case FAIL -> {
                call.executors.add(providerOf(host));
                failAfter(scenario.latency(), response, new IOException("500"));
            }
            default -> call.executors.add(providerOf(host));
        }
        return response;
    }

    private void failAfter(double delay, CompletableFuture<String> response, Exception error) {
        time.after(seconds(delay), () -> response.completeExceptionally(error));
    }

    private static Duration seconds(double seconds) {
        return Duration.ofNanos((long) (seconds * 1e9));
    }
}
