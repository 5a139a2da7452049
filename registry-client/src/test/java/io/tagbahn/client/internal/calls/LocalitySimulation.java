// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Locality;
import io.tagbahn.model.ServiceName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Simulates clients of real callers, and hosts at several distances, in virtual time. An instance runs once. */
final class LocalitySimulation {

    private static final List<Locality> PLACES = List.of(
            place("here", "a", "west"), place("next", "a", "west"), place("x", "b", "west"), place("y", "c", "east"));

    /** Distributions of the time that a host works on a call. Each has a mean of 1. */
    enum Shape {
        CONSTANT,
        /** Sigma is 1. */
        LOGNORMAL,
        /** Every tenth call takes 20 times as long as the others. */
        TWO_PEAKED;

        double draw(RandomGenerator random) {
            return switch (this) {
                case CONSTANT -> 1;
                case LOGNORMAL -> Math.exp(random.nextGaussian() - 0.5);
                case TWO_PEAKED -> (random.nextInt(10) == 0 ? 20 : 1) / 2.9;
            };
        }
    }

    /** A host whose fields a test may change at any time. */
    final class Host {
        Instance instance;
        double workMillis;
        double failureShare;
        double rejectedShare;
        /** Whether it responds with an error that counts as an answer, such as HTTP 404. */
        boolean findsNothing;
        /** How many {@code prefer} terms it meets. It applies from the next list on. */
        int preference;

        private final int distance;
        private final double networkMillis;
        private long[] freeAtNanos = {};

        private Host(int distance, double networkMillis, double workMillis) {
            this.instance = TestingHosts.host(hosts.size()).withLocality(PLACES.get(distance));
            this.distance = distance;
            this.networkMillis = networkMillis;
            this.workMillis = workMillis;
        }

        /** Makes the host queue the calls that exceed this number. */
        Host workers(int count) {
            freeAtNanos = new long[count];
            return this;
        }

        /** Moves the host to another provider. */
        Host of(String service) {
            instance = Instance.of(new ServiceName(service), instance.address())
                    .withId(instance.id())
                    .withLocality(instance.locality());
            return this;
        }

        /** Holds a call open without using a worker. */
        private CompletionStage<String> hold(double holdMillis) {
            CompletableFuture<String> response = new CompletableFuture<>();
            time.after(millis(holdMillis + networkMillis), () -> response.complete("no news"));
            return response;
        }

        private CompletionStage<String> serve() {
            left += distance > 0 ? 1 : 0;
            reached.merge(this, 1, Integer::sum);
            CompletableFuture<String> response = new CompletableFuture<>();
            double fate = random.nextDouble();
            if (fate < failureShare + rejectedShare) {
                Exception error = fate < failureShare ? new IOException("failed") : new HostRejected("429");
                time.after(millis(networkMillis), () -> response.completeExceptionally(error));
                return response;
            }
            Duration takes = millis(workMillis * shape.draw(random));
            if (freeAtNanos.length > 0) {
                Arrays.sort(freeAtNanos);
                freeAtNanos[0] = Math.max(freeAtNanos[0], time.getAsLong()) + takes.toNanos();
                takes = Duration.ofNanos(freeAtNanos[0] - time.getAsLong());
            }
            time.after(takes.plus(millis(networkMillis)), () -> response.complete("page"));
            return response;
        }
    }

    /**
     * What became of the calls, not counting long polls.
     *
     * @param leftShare the part of the calls that went to a host on another node
     * @param reached the attempts that each host got
     */
    record Result(int calls, int lost, double leftShare, double meanMillis, Map<Host, Integer> reached) {

        double shareOf(Predicate<Host> matches) {
            return reached.entrySet().stream()
                    .filter(entry -> matches.test(entry.getKey()))
                    .mapToDouble(entry -> (double) entry.getValue() / calls)
                    .sum();
        }
    }

    private final class Request implements ProtocolCall<String> {
        private boolean isError;

        @Override
        public CompletionStage<String> on(CalledHost called) {
            isError = hostOf(called).findsNothing;
            return hostOf(called).serve();
        }

        @Override
        public boolean isErrorResponse() {
            return isError;
        }

        @Override
        public boolean mayRetry(FailureKind kind) {
            return true;
        }

        @Override
        public boolean needsAnotherHost(FailureKind kind) {
            return false;
        }
    }

    private final SteppedTime time = new SteppedTime(0);
    private final TestingHosts list = new TestingHosts();
    private final List<Host> hosts = new ArrayList<>();
    private final Shape shape;
    private final SplittableRandom random;
    private final List<Supplier<CompletionStage<String>>> callers = new ArrayList<>();
    private final List<Caller> realCallers = new ArrayList<>();
    private final Map<Host, Integer> reached = new HashMap<>();
    private int started;
    private int calls;
    private int lost;
    private int left;
    private double sumNanos;

    LocalitySimulation(Shape shape, long seed) {
        this.shape = shape;
        this.random = new SplittableRandom(seed);
    }

    Host host(int distance, double networkMillis, double workMillis) {
        Host host = new Host(distance, networkMillis, workMillis);
        hosts.add(host);
        return host;
    }

    /** Lets the clients share this many callers, whose calls cannot be repeated. Add the hosts first. */
    LocalitySimulation callers(int count, Duration timeout) {
        CallerConfig config = CallerConfig.defaults().withTimeout(timeout).near(PLACES.get(0));
        for (int i = 0; i < count; i++) {
            Caller caller = list.caller(config, time, random.split());
            realCallers.add(caller);
            callers.add(() -> caller.callAsync(Idempotency.NOT_IDEMPOTENT, new Request()));
        }
        list(hosts);
        return this;
    }

    private Host hostOf(CalledHost called) {
        return hosts.get(called.instance().port() - 8000);
    }

    /** Replaces the callers with a random choice between the first two hosts. */
    LocalitySimulation fixedSplit(double leftShare) {
        callers.add(() -> hosts.get(random.nextDouble() < leftShare ? 1 : 0).serve());
        return this;
    }

    void list(List<Host> listed) {
        list.prefer(listed.stream().collect(Collectors.toMap(host -> host.instance.id(), host -> host.preference)));
        list.list(listed.stream().map(host -> host.instance).toList());
    }

    /** Starts clients that each make one call at a time, with random pauses of this mean. */
    LocalitySimulation clients(int count, double pauseMillis) {
        IntStream.range(0, count).forEach(client -> pauseAndCall(client, pauseMillis));
        return this;
    }

    private void pauseAndCall(int client, double pauseMillis) {
        time.after(
                millis(pauseMillis * (0.5 + random.nextDouble())),
                () -> call(client).thenRun(() -> pauseAndCall(client, pauseMillis)));
    }

    /** Keeps this many long polls of the first caller open. */
    LocalitySimulation longPolls(int count, double holdMillis) {
        IntStream.range(0, count).forEach(poll -> poll(holdMillis));
        return this;
    }

    private void poll(double holdMillis) {
        var _ = realCallers
                .get(0)
                .callAsync(
                        millis(2 * holdMillis),
                        Idempotency.IDEMPOTENT,
                        called -> hostOf(called).hold(holdMillis))
                .whenComplete((news, error) -> time.after(millis(1), () -> poll(holdMillis)));
    }

    /** Starts bursts of calls at random times, which do not wait for earlier responses. */
    LocalitySimulation bursts(int size, double intervalMillis) {
        time.after(millis(intervalMillis * random.nextExponential()), () -> {
            IntStream.range(0, size).forEach(i -> call(started++));
            bursts(size, intervalMillis);
        });
        return this;
    }

    /** Starts this many calls at once, and runs until they have ended. */
    Result burst(int size) {
        time.after(millis(1), () -> IntStream.range(0, size).forEach(this::call));
        return run(size);
    }

    private CompletionStage<Boolean> call(int client) {
        long sentNanos = time.getAsLong();
        return callers.get(client % callers.size()).get().handle((page, error) -> {
            calls++;
            lost += error == null ? 0 : 1;
            sumNanos += time.getAsLong() - sentNanos;
            return true;
        });
    }

    /** Runs until this many more calls have ended. */
    Result run(int count) {
        return runWhile(() -> calls < count);
    }

    Result run(Duration duration) {
        long endNanos = time.getAsLong() + duration.toNanos();
        return runWhile(() -> time.getAsLong() < endNanos);
    }

    private Result runWhile(BooleanSupplier condition) {
        calls = 0;
        lost = 0;
        left = 0;
        sumNanos = 0;
        reached.clear();
        while (condition.getAsBoolean()) {
            time.pass(Duration.ofMillis(10));
        }
        return new Result(calls, lost, (double) left / calls, sumNanos / calls / 1e6, Map.copyOf(reached));
    }

    private static Duration millis(double millis) {
        return Duration.ofNanos((long) (millis * 1e6));
    }

    private static Locality place(String node, String zone, String region) {
        return new Locality(Optional.of(node), Optional.of(zone), Optional.of(region));
    }
}
