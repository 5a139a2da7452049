// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.client.calls.CallListener;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Locality;
import io.tagbahn.model.ServiceName;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Benchmarks a caller's overhead: host selection, and a complete guarded call of a no-op function. */
@State(Scope.Thread)
@BenchmarkMode({Mode.AverageTime, Mode.SampleTime})
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class HostChoiceMicro {

    /** Spread over three zones, one of which is the caller's. */
    private static final int HOSTS = 1_000;

    private final CallerConfig config = CallerConfig.defaults().near(zone(1));
    private final List<Instance> instances =
            IntStream.range(0, HOSTS).mapToObj(HostChoiceMicro::host).toList();
    private final CallerCounters counters = new CallerCounters(CallListener.NONE, Runnable::run);
    private final HostPool pool = new HostPool(config, System::nanoTime, () -> 0, counters);
    private final HostRoster roster = listed();
    private final HostPicker choice = new HostPicker(
            config,
            new Bulkhead(Optional.empty(), (_, _) -> () -> {}, System::nanoTime),
            new ProbeSchedule(BreakerConfig.defaults(), System::nanoTime),
            System::nanoTime,
            new SplittableRandom(1));
    private final Caller caller = Caller.of(instances, CallTarget.named("works"), config);

    private HostRoster listed() {
        HostRoster listed = new HostRoster(config, System::nanoTime, counters, pool);
        listed.listed(HostList.of(instances, Ranking.NONE));
        return listed;
    }

    private static Locality zone(int number) {
        return new Locality(Optional.empty(), Optional.of("zone-" + number % 3), Optional.empty());
    }

    private static Instance host(int number) {
        return Instance.of(new ServiceName("works"), HostPort.parse("10.0.0.1:8080"))
                .withId(new InstanceId("works-" + number))
                .withLocality(zone(number));
    }

    @Benchmark
    public Object chooseHost() {
        HostPicker.Chosen chosen = choice.choose(
                        roster.hosts(), new HostWait(roster::hosts, List.of(), Failover.NONE, false, 0, 0, 0))
                .orElseThrow();
        long now = System.nanoTime();
        chosen.host()
                .record(
                        chosen.permit(),
                        TrackedHost.Outcome.ANSWER,
                        chosen.host().release(),
                        now - 1_000_000,
                        now,
                        false);
        return chosen;
    }

    @Benchmark
    public Object blockingCall() {
        return caller.call(Idempotency.IDEMPOTENT, host -> host);
    }

    @Benchmark
    public Object asyncCall() {
        return caller.callAsync(Idempotency.IDEMPOTENT, CompletableFuture::completedFuture);
    }
}
