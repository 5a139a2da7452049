// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.AsyncHostCall;
import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.calls.RetryConfig;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.model.Instance;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Calls under a selector's limit, in virtual time. Provider 0 is the best, and the hosts of provider p have the numbers from 100 p. */
class CallerBackupsTest extends CallerFixture {

    private static final Duration TICK = Duration.ofMillis(100);

    private final Map<Integer, AsyncHostCall<String>> faults = new HashMap<>();
    private final Caller caller = caller(CallerConfig.defaults());

    /** The providers that each call of the last {@link #lost} has tried. */
    private final List<List<Integer>> paths = new ArrayList<>();

    private Idempotency idempotency = Idempotency.IDEMPOTENT;

    private static int providerOf(Instance host) {
        return (host.port() - 8000) / 100;
    }

    private void deploy(int limit, int... replicas) {
        List<List<Instance>> tiers = IntStream.range(0, replicas.length)
                .mapToObj(provider -> IntStream.range(0, replicas[provider])
                        .mapToObj(i -> TestingHosts.host(100 * provider + i))
                        .toList())
                .toList();
        list.rank(new Ranking(
                limit,
                tiers.stream()
                        .flatMap(List::stream)
                        .collect(Collectors.toMap(Instance::id, host -> "p" + providerOf(host))),
                tiers.subList(limit, tiers.size())));
        list.list(tiers.stream().limit(limit).flatMap(List::stream).toList());
    }

    private void fail(int provider, Exception error) {
        faults.put(provider, host -> failing(host, error));
    }

    /** Makes calls at a fixed rate, and returns how many failed. */
    private long lost(int calls, Duration interval) {
        paths.clear();
        List<CompletableFuture<String>> results = new ArrayList<>();
        for (int i = 0; i < calls; i++) {
            List<Integer> path = new ArrayList<>();
            paths.add(path);
            results.add(caller.callAsync(idempotency, host -> {
                        path.add(providerOf(host.instance()));
                        return faults.getOrDefault(providerOf(host.instance()), this::answering)
                                .on(host);
                    })
                    .toCompletableFuture());
            time.pass(interval);
        }
        time.pass(Duration.ofSeconds(1));
        assertThat(results).allMatch(CompletableFuture::isDone);
        return results.stream()
                .filter(CompletableFuture::isCompletedExceptionally)
                .count();
    }

    @Test
    void refusedCallsPassMoreHostsThanTheirAttemptsAndTheBudgetAllow() {
        deploy(1, 4, 2, 1, 1);
        fail(0, new NotSent("refused"));
        fail(1, new HostRejected("429"));

        assertThat(lost(2_000, Duration.ofMillis(2))).isZero();
        assertThat(paths.get(0)).containsExactly(0, 0, 0, 0, 1, 1, 2);
        assertThat(caller.counters().backupAttempts()).isEqualTo(3 * 2_000);
    }

    @Test
    void overloadOfAllProvidersCostsABoundedNumberOfAttempts() {
        deploy(1, 50, 1);
        fail(0, new HostRejected("429"));
        fail(1, new HostRejected("429"));

        assertThat(lost(1, TICK)).isOne();
        assertThat(paths.get(0).indexOf(1)).isEqualTo(Failover.REFUSALS_MAX);
        assertThat(paths.get(0)).hasSize(Failover.REFUSALS_MAX + 1 + 3);
    }

    @Test
    void callOutlastsAShortLossOfTheNetwork() {
        deploy(1, 1, 1, 1);

        assertThat(call(
                        caller,
                        Idempotency.NOT_IDEMPOTENT,
                        host -> host.attempt() < 3 ? failing(host, new NotSent("no route")) : answering(host)))
                .isCompletedWithValue("page");
    }

    @Test
    void callerWithoutRetriesMakesOneAttempt() {
        Caller single = caller(CallerConfig.defaults().withRetry(RetryConfig.none()));
        deploy(1, 1, 1);
        make(single, Idempotency.IDEMPOTENT, host -> failing(host, new NotSent("refused")));

        assertThat(asked).hasSize(1);
    }

    @Test
    void hangingProviderLosesOnlyTheCallsThatOpenAndProbeItsBreakerAndThenReturns() {
        deploy(1, 1, 1);
        faults.put(0, this::hanging);

        // Five timeouts open the breaker, with nine more calls in flight. The probes are 20, 40 and 80 calls apart.
        assertThat(lost(300, TICK)).isEqualTo(5 + 9 + 4);
        assertThat(paths).allMatch(path -> path.size() == 1);

        faults.clear();
        assertThat(lost(180, TICK)).isZero();
        assertThat(paths.subList(160, 180)).containsOnly(List.of(0));
    }

    /** Returns the number of calls between each two that the best provider has got. */
    private List<Integer> gaps() {
        int[] probes = IntStream.range(0, paths.size())
                .filter(i -> paths.get(i).contains(0))
                .toArray();
        return IntStream.range(1, probes.length)
                .mapToObj(i -> probes[i] - probes[i - 1] - 1)
                .toList();
    }

    @Test
    void lostProbesDoubleTheWaitUpTo640CallsOrFiveMinutesAndHostsTakeTurns() {
        idempotency = Idempotency.NOT_IDEMPOTENT;
        deploy(1, 3, 1);
        fail(0, new IOException("500"));
        assertThat(lost(15, Duration.ofMillis(1))).isEqualTo(15);
        asked.clear();

        lost(2_000, TICK);
        assertThat(gaps()).containsExactly(20, 40, 80, 160, 320, 640, 640);
        List<Instance> probed = asked.stream()
                .map(CalledHost::instance)
                .filter(host -> providerOf(host) == 0)
                .toList();
        assertThat(probed.subList(0, 3)).doesNotHaveDuplicates().isEqualTo(probed.subList(3, 6));

        lost(100, Duration.ofSeconds(10));
        assertThat(gaps()).containsOnly(29);

        faults.put(0, host -> host.instance().port() == 8003 ? answering(host) : hanging(host));
        deploy(1, 4, 1);
        assertThat(lost(5, TICK)).as("a new host has no wait").isZero();
        assertThat(paths).containsOnly(List.of(0));
    }

    @Test
    void probesThatLoseNoCallKeepTheirPace() {
        deploy(1, 1, 1);
        fail(0, new NotSent("refused"));

        assertThat(lost(100, Duration.ofSeconds(1))).isZero();
        assertThat(gaps()).hasSizeGreaterThan(50).isSubsetOf(0, 1);
    }

    @Test
    void hangingReplicasLeaveTheBackupAQuarterOfTheBulkhead() {
        deploy(1, 4, 1);

        List<CompletableFuture<String>> calls = Stream.generate(() -> caller.callAsync(
                                Idempotency.IDEMPOTENT,
                                host -> providerOf(host.instance()) == 0 ? hanging(host) : answering(host))
                        .toCompletableFuture())
                .limit(1_000)
                .toList();
        time.pass(Duration.ofMillis(250));

        assertThat(calls.subList(0, 192)).noneMatch(CompletableFuture::isDone);
        assertThat(calls.subList(192, 1_000))
                .allSatisfy(call -> assertThat(call).isCompletedWithValue("page"));
    }

    private void abandonFive(Caller of, Duration patience, Runnable meanwhile) {
        List<CompletableFuture<String>> calls = Stream.generate(
                        () -> of.callAsync(Duration.ofSeconds(30), idempotency, this::hanging)
                                .toCompletableFuture())
                .limit(5)
                .toList();
        time.pass(patience);
        meanwhile.run();
        calls.forEach(call -> call.cancel(true));
    }

    @Test
    void abandonedCallsCountOnlyAfterASecondOfSilenceAndNeverShutOutTheLastHost() {
        Caller calm = caller(
                CallerConfig.defaults().withBreaker(BreakerConfig.defaults().withPanicThreshold(0)));
        Duration second = Duration.ofSeconds(1);
        deploy(1, 1);
        abandonFive(calm, second, () -> {});
        deploy(1, 1, 1);
        abandonFive(calm, Duration.ofMillis(900), () -> {});
        abandonFive(calm, second, () -> make(calm, idempotency, this::answering));
        assertThat(calm.counters().breakersOpened()).isZero();

        abandonFive(calm, second, () -> {});
        assertThat(calm.counters().breakersOpened()).isOne();

        deploy(1, 1);
        assertThat(call(calm, idempotency, this::answering)).isCompletedWithValue("page");
    }

    @Test
    void oneHealthyBackupComesBeforePanicMode() {
        deploy(1, 3, 1);
        fail(0, new IOException("503"));

        assertThat(lost(100, TICK)).isBetween(5L, 5L + 3 * 5);
        assertThat(paths).allMatch(path -> Set.copyOf(path).size() == 1);

        fail(1, new IOException("503"));
        assertThat(lost(100, TICK)).isEqualTo(100);
        assertThat(caller.counters().breakersOpen()).isZero();
    }

    @Test
    void limitBoundsTheProvidersThatExecuteACall() {
        deploy(2, 1, 1, 1);
        fail(0, new IOException("500"));
        assertThat(lost(50, TICK)).isZero();
        assertThat(caller.counters().backupAttempts()).isZero();

        fail(1, new IOException("500"));
        assertThat(lost(100, TICK)).isLessThan(10);
        assertThat(paths).allMatch(path -> Set.copyOf(path).size() <= 2).contains(List.of(2));
    }

    @Test
    void slowProviderKeepsItsCalls() {
        deploy(1, 1, 1);
        assertThat(lost(100, TICK)).isZero();
        faults.put(0, host -> {
            CompletableFuture<String> response = new CompletableFuture<>();
            time.after(Duration.ofMillis(500), () -> response.complete("page"));
            return response;
        });

        assertThat(lost(1_000, Duration.ofMillis(20))).isZero();
        assertThat(paths).containsOnly(List.of(0));
    }
}
