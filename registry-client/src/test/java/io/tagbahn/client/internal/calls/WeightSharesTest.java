// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.BulkheadConfig;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.calls.SpreadConfig;
import io.tagbahn.model.Instance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates real callers in virtual time, and counts the calls that a canary gets. Host 0 is the canary. */
@Tag("extended")
final class WeightSharesTest {

    private static final long SEED = Long.getLong("weights.seed", 1);
    private static final int CALLS = 100_000;
    private static final double STABLE_MILLIS = 40;
    private static final CallerConfig CONFIG = CallerConfig.defaults()
            .withTimeout(Duration.ofSeconds(30))
            .withBulkhead(new BulkheadConfig(1_000, 0, Duration.ZERO, 1_000));

    private final SteppedTime time = new SteppedTime(0);
    private final TestingHosts list = new TestingHosts();
    private final SplittableRandom random = new SplittableRandom(SEED);

    /** The mean latency of each host in milliseconds, or a negative number if it refuses connections. */
    private IntToDoubleFunction millisOf = host -> STABLE_MILLIS;

    @BeforeAll
    static void printSeed() {
        System.out.println("weights.seed=" + SEED);
    }

    static Stream<Arguments> matrix() {
        List<Arguments> cases = new ArrayList<>();
        for (int percent : new int[] {1, 10, 50}) {
            for (double latencyTimes : new double[] {0.1, 1, 10}) {
                for (int callers : new int[] {1, 64}) {
                    cases.add(Arguments.of(percent, latencyTimes, callers, 3));
                    cases.add(Arguments.of(percent, latencyTimes, callers, 100));
                }
            }
        }
        return cases.stream();
    }

    @Tag("slow")
    @ParameterizedTest(name = "{0}% of the weight, {1} times the latency, {2} callers, {3} instances")
    @MethodSource("matrix")
    void canaryGetsItsShareAndNoMore(int percent, double latencyTimes, int callers, int instances) {
        millisOf = host -> host == 0 ? STABLE_MILLIS * latencyTimes : STABLE_MILLIS;

        double[] shares = shares(withCanary(percent, instances), callers, CONFIG, CALLS);

        assertThat(shares[0] * 100 / percent).isBetween(latencyTimes > 1 ? 0 : 0.8, 1.2);
    }

    @Test
    void randomChoiceFollowsWeights() {
        millisOf = host -> host == 0 ? 4 : STABLE_MILLIS;
        CallerConfig config = CONFIG.withSpread(SpreadConfig.defaults().chosenBy(SpreadConfig.Choice.RANDOM));

        assertThat(shares(withCanary(10, 3), 1, config, 10_000)[0]).isBetween(0.08, 0.12);
    }

    @ParameterizedTest(name = "latency {0} ms")
    @ValueSource(doubles = {10 * STABLE_MILLIS, -1})
    void othersShareTheCallsOfASlowOrDeadHostByWeight(double millis) {
        millisOf = host -> host == 0 ? 4 : host == 1 ? millis : STABLE_MILLIS;

        double[] shares = shares(weighing(10, 200, 100, 290), 1, CONFIG, 20_000);

        assertThat(shares[1]).isLessThan(0.03);
        assertThat(shares[0]).isBetween(0.02, 0.03);
        assertThat(shares[2]).isBetween(0.22, 0.28);
    }

    @Test
    void singleSlowResponseCostsACanaryNothing() {
        int[] responses = {0};
        millisOf = host -> host == 0 && responses[0]++ % 50 == 0 ? 200 : 1;

        assertThat(shares(withCanary(10, 3), 1, CONFIG, 5_000, 20)[0]).isBetween(0.08, 0.12);
    }

    @Test
    void manyFastCanariesDoNotMakeTheStableHostsOutliers() {
        millisOf = host -> host < 4 ? 4 : STABLE_MILLIS;

        double[] shares = shares(weighing(10, 10, 10, 10, 80, 80), 1, CONFIG, 20_000);

        assertThat(shares[4]).isBetween(0.36, 0.44);
        assertThat(shares[5]).isBetween(0.36, 0.44);
    }

    @Test
    void halfOfALargeFleetEarnsNothingByBeingFast() {
        boolean[] fast = new boolean[1_000];
        for (int i = 0; i < fast.length; i += 2) {
            fast[i + random.nextInt(2)] = true;
        }
        millisOf = host -> fast[host] ? 4 : STABLE_MILLIS;

        double[] shares = shares(TestingHosts.hosts(fast.length), 1, CONFIG, 20_000);

        assertThat(IntStream.range(0, fast.length)
                        .filter(host -> fast[host])
                        .mapToDouble(host -> shares[host])
                        .sum())
                .isBetween(0.45, 0.55);
    }

    /** The stable hosts are slower than the canary's zone, which would make any heavier zone take their calls. */
    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void spillOverEarnsACanaryNothing(String canaryZone) {
        millisOf = host -> host == 0 ? 4 : STABLE_MILLIS;
        List<Instance> hosts = List.of(
                TestingHosts.host(0, canaryZone).withWeight(10),
                TestingHosts.host(1, "a").withWeight(95),
                TestingHosts.host(2, "a").withWeight(95));

        assertThat(shares(hosts, 1, CONFIG.near(TestingHosts.zone("a")), 20_000)[0])
                .isLessThan(0.06);
    }

    @Test
    void nearnessComesBeforeWeight() {
        List<Instance> hosts = List.of(
                TestingHosts.host(0, "a").withWeight(1),
                TestingHosts.host(1, "a").withWeight(9),
                TestingHosts.host(2, "b").withWeight(1_000));
        millisOf = host -> 1;

        double[] shares = shares(hosts, 1, CONFIG.near(TestingHosts.zone("a")), 5_000);

        assertThat(shares[0]).isBetween(0.08, 0.12);
        assertThat(shares[2]).isLessThan(0.02);
    }

    /** Neither of two equal hosts holds most of the weight, so only its own past shows which one is slow. */
    @Test
    void oneOfTwoHostsThatBecomesSlowIsAvoided() {
        millisOf = host -> host == 0 && time.getAsLong() > 2e9 ? 400 : 10;

        assertThat(shares(TestingHosts.hosts(2), 1, CONFIG, 12_000)[0]).isLessThan(0.2);
    }

    private static List<Instance> withCanary(int percent, int instances) {
        return weighing(IntStream.range(0, instances)
                .map(host -> host == 0 ? percent * (instances - 1) : 100 - percent)
                .toArray());
    }

    private static List<Instance> weighing(int... weights) {
        return IntStream.range(0, weights.length)
                .mapToObj(host -> TestingHosts.host(host).withWeight(weights[host]))
                .toList();
    }

    private double[] shares(List<Instance> hosts, int callerCount, CallerConfig config, int calls) {
        return shares(hosts, callerCount, config, calls, 1_000);
    }

    /** Makes calls at random times, and returns the part of them that each host served. */
    private double[] shares(List<Instance> hosts, int callerCount, CallerConfig config, int calls, int perSecond) {
        List<Caller> callers = IntStream.range(0, callerCount)
                .mapToObj(i -> list.caller(config, time, random.split()))
                .toList();
        list.list(hosts);
        int[] served = new int[hosts.size()];
        for (int i = 0; i < calls; i++) {
            callers.get(random.nextInt(callerCount)).callAsync(Idempotency.IDEMPOTENT, host -> serve(host, served));
            time.pass(Duration.ofNanos((long) (random.nextExponential() * 1e9 / perSecond)));
        }
        time.pass(Duration.ofSeconds(10));
        assertThat(IntStream.of(served).sum()).isEqualTo(calls);
        return IntStream.of(served).mapToDouble(count -> (double) count / calls).toArray();
    }

    /** Half of a latency is fixed and half is exponential, so that equal hosts often seem to differ. */
    private CompletionStage<String> serve(CalledHost host, int[] served) {
        int number = host.instance().port() - 8000;
        double millis = millisOf.applyAsDouble(number);
        if (millis < 0) {
            return CompletableFuture.failedFuture(new NotSent("connection refused"));
        }
        served[number]++;
        CompletableFuture<String> response = new CompletableFuture<>();
        time.after(
                Duration.ofNanos((long) (millis * 1e6 * (1 + random.nextExponential()) / 2)),
                () -> response.complete("page"));
        return response;
    }
}
