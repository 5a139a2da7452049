// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CallCounters;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HostView;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.internal.calls.LocalitySimulation.Shape;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.model.Instance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One caller with the default limits in virtual time, whose clients make more calls at once than it sends. Times are in seconds. */
final class BurstSimulation {

    /** What became of one call. */
    static final class Call {
        CompletableFuture<String> result = new CompletableFuture<>();
        double started;
        /** Not a number if no host got the call. */
        double sent = Double.NaN;

        double ended = Double.NaN;
        /** 0 for the best provider, and -1 if no host got the call. */
        int provider = -1;

        boolean isLost() {
            return !result.isDone() || result.isCompletedExceptionally();
        }

        double waited() {
            return (provider < 0 ? ended : sent) - started;
        }
    }

    final SplittableRandom random;
    final List<Call> calls = new ArrayList<>();
    /** How long the hosts of the best provider take, on average. */
    double latency;

    double backupLatency;

    int mostAtOneHost;
    int mostInFlight;
    /** When a host of the best provider last got a call while it had none. */
    double lastWoken;

    private final SteppedTime time = new SteppedTime(0);
    private final TestingHosts feed = new TestingHosts();
    private final Map<Instance, Integer> inFlight = new HashMap<>();
    private final double timeout;
    private final Shape shape;
    private final Caller caller;
    private long resumedNanos = -1;

    BurstSimulation(long seed, Shape shape, double latency, double timeout) {
        this.random = new SplittableRandom(seed);
        this.shape = shape;
        this.timeout = timeout;
        this.latency = latency;
        this.backupLatency = latency;
        this.caller = feed.caller(CallerConfig.defaults(), time, random.split());
    }

    /** Lists the hosts of the best provider, and one host for each backup. */
    BurstSimulation deploy(int replicas, int backups) {
        List<List<Instance>> providers = IntStream.rangeClosed(0, backups)
                .mapToObj(provider -> IntStream.range(0, provider == 0 ? replicas : 1)
                        .mapToObj(replica -> TestingHosts.host(100 * provider + replica))
                        .toList())
                .toList();
        feed.rank(new Ranking(
                1,
                providers.stream()
                        .flatMap(List::stream)
                        .collect(Collectors.toMap(Instance::id, host -> "p" + FailoverSimulation.providerOf(host))),
                providers.subList(1, providers.size())));
        feed.list(providers.getFirst());
        return this;
    }

    List<Call> burst(int size) {
        return IntStream.range(0, size).mapToObj(_ -> call()).toList();
    }

    /** Starts calls at an even rate, which do not wait for earlier responses. */
    List<Call> steady(int count, double rate) {
        List<Call> started = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            started.add(call());
            pass(1 / rate);
        }
        return started;
    }

    /** Starts a client that makes this many calls, each as soon as the last one has ended. */
    void loop(int count) {
        if (count > 0) {
            var _ = call().result.whenComplete((_, _) -> time.execute(() -> loop(count - 1)));
        }
    }

    void cancel(Call call, double delay) {
        time.after(seconds(delay), () -> call.result.cancel(true));
    }

    void pass(double duration) {
        time.pass(seconds(duration));
    }

    /** Stops the caller's process. Its timers then run before it has read the responses that have arrived meanwhile. */
    void pause(double duration) {
        time.freeze(seconds(duration));
        resumedNanos = time.getAsLong();
    }

    double now() {
        return time.getAsLong() / 1e9;
    }

    CallCounters counters() {
        return caller.counters();
    }

    List<HostView> hosts() {
        return caller.hosts();
    }

    Call call() {
        return call(timeout);
    }

    Call call(double ownTimeout) {
        Call call = new Call();
        calls.add(call);
        call.started = now();
        call.result = caller.callAsync(
                        seconds(ownTimeout), Idempotency.NOT_IDEMPOTENT, host -> serve(call, host.instance()))
                .toCompletableFuture();
        var _ = call.result.whenComplete((_, _) -> call.ended = now());
        return call;
    }

    private CompletableFuture<String> serve(Call call, Instance host) {
        call.sent = now();
        call.provider = FailoverSimulation.providerOf(host);
        if (call.provider == 0 && inFlight.getOrDefault(host, 0) == 0) {
            lastWoken = now();
        }
        mostAtOneHost = Math.max(mostAtOneHost, inFlight.merge(host, 1, Integer::sum));
        mostInFlight = Math.max(
                mostInFlight,
                inFlight.values().stream().mapToInt(Integer::intValue).sum());
        CompletableFuture<String> response = new CompletableFuture<>();
        CompletableFuture<String> work = new CompletableFuture<>();
        var _ = work.whenComplete((page, _) -> {
            inFlight.merge(host, -1, Integer::sum);
            response.complete(page);
        });
        var _ = response.whenComplete((_, _) -> work.cancel(true));
        double takes = (call.provider == 0 ? latency : backupLatency) * shape.draw(random);
        time.after(seconds(takes), () -> {
            if (time.getAsLong() == resumedNanos) {
                time.after(seconds(0.001), () -> work.complete("paid"));
            } else {
                work.complete("paid");
            }
        });
        return response;
    }

    private static Duration seconds(double seconds) {
        return Duration.ofNanos((long) (seconds * 1e9));
    }
}
