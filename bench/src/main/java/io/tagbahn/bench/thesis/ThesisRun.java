// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.bench.harness.WireCall;
import io.tagbahn.bench.thesis.Workload.Steps;
import io.tagbahn.rpc.RpcClient;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.thrift.TBase;

/** One warm run: times each experiment through one connection to one node, then against the echo. */
final class ThesisRun {

    /** How often a warm-up round repeats the experiments of few calls, which the JIT would otherwise skip. */
    private static final int WARM_UP_REPEATS = 20;

    /** Keeps the background work that follows one call out of the time of the next. */
    private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();

    /**
     * One timing of an experiment.
     *
     * @param floorNanos the same calls to the echo
     * @param rawNanos the same number of bytes without a protocol; 0 during warm-up
     * @param retries calls that were retried within {@code nanos}
     */
    record Sample(long nanos, long floorNanos, long rawNanos, int retries) {}

    private final Workload workload;
    /** Runs the consumer flow and returns the matching tags; empty if the flow does not apply. */
    private final Optional<Supplier<List<String>>> flow;

    private final RpcClient node;
    private final RpcClient echo;
    private final RawExchange raw;
    private final LongSupplier ticker;
    private long pauseNanos;

    ThesisRun(
            Workload workload,
            Optional<Supplier<List<String>>> flow,
            RpcClient node,
            RpcClient echo,
            RawExchange raw,
            LongSupplier ticker) {
        this.workload = workload;
        this.flow = flow;
        this.node = node;
        this.echo = echo;
        this.raw = raw;
        this.ticker = ticker;
    }

    /** Runs every experiment without pauses and leaves the cluster empty. */
    void warmUp() {
        pauseNanos = 0;
        round(WARM_UP_REPEATS);
    }

    /** Times every experiment once and leaves the cluster empty. */
    Map<Experiment, Sample> round() {
        pauseNanos = PAUSE_NANOS;
        return round(1);
    }

    private Map<Experiment, Sample> round(int repeats) {
        Map<Experiment, Sample> samples = new EnumMap<>(Experiment.class);
        measure(Experiment.REGISTER_SINGLE, samples);
        for (int i = 0; i < repeats; i++) {
            measure(Experiment.DISCOVER_SINGLE, samples);
            measure(Experiment.DISCOVER_AT_ONCE, samples);
        }
        verify(Experiment.DISCOVER_AT_ONCE);
        cleanUp(workload.deregisterNames());
        measure(Experiment.REGISTER_BATCHES, samples);
        for (int i = 0; i < repeats; i++) {
            cleanUp(workload.deregisterTags());
            measure(Experiment.REGISTER_AT_ONCE, samples);
        }
        for (int i = 0; i < repeats; i++) {
            measure(Experiment.LIST, samples);
            flow.ifPresent(discovery -> samples.put(Experiment.CONSUMER_FLOW, timed(discovery)));
        }
        verify(Experiment.LIST);
        cleanUp(workload.deregisterTags());
        return samples;
    }

    private void verify(Experiment experiment) {
        workload.verify(workload.send(workload.steps(experiment), node));
    }

    private void cleanUp(Steps steps) {
        workload.send(steps, node);
        LockSupport.parkNanos(pauseNanos);
    }

    private void measure(Experiment experiment, Map<Experiment, Sample> samples) {
        samples.put(experiment, timed(workload.steps(experiment)));
    }

    /** Times the flow. Its baselines are those of the two calls that it makes. */
    private Sample timed(Supplier<List<String>> discovery) {
        long startNanos = ticker.getAsLong();
        List<String> matches = discovery.get();
        long nanos = ticker.getAsLong() - startNanos;
        Sample list = timed(workload.steps(Experiment.LIST));
        Sample hosts = timed(Steps.one(WireCall.tagDiscover(matches)));
        return new Sample(nanos, list.floorNanos() + hosts.floorNanos(), list.rawNanos() + hosts.rawNanos(), 0);
    }

    private Sample timed(Steps steps) {
        int retriesBefore = workload.retries();
        long startNanos = ticker.getAsLong();
        TBase<?, ?> response = workload.send(steps, node);
        long nanos = ticker.getAsLong() - startNanos;
        int retries = workload.retries() - retriesBefore;
        LockSupport.parkNanos(pauseNanos);
        steps.first().priming(response).on(echo).join();
        startNanos = ticker.getAsLong();
        workload.send(steps, echo);
        long floorNanos = ticker.getAsLong() - startNanos;
        return new Sample(nanos, floorNanos, pauseNanos == 0 ? 0 : rawNanos(steps, WireCall.bytes(response)), retries);
    }

    private long rawNanos(Steps steps, int responseBytes) {
        long nanos = 0;
        for (List<WireCall<?, ?>> step : steps.inOrder()) {
            int bytes = step.stream()
                    .mapToInt(call -> WireCall.bytes(call.arguments()))
                    .sum();
            long startNanos = ticker.getAsLong();
            if (!step.isEmpty()) {
                raw.exchange(bytes, step.size() * responseBytes);
            }
            nanos += ticker.getAsLong() - startNanos;
        }
        return nanos;
    }
}
