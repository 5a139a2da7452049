// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.cheapest;
import static io.tagbahn.client.TestShop.offer;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One caller whose calls bring their own values, against a real node. */
@SuppressWarnings("NullAway.Init") // each test connects before it uses the client
class ValuesPerCallTest {

    private static final Reasoning REASONING = TestShop.rules("").withTags();
    private static final SparqlSelector AT_LEAST =
            TestShop.selector("{ ?provider :offers [ :fee ?fee ] FILTER (?fee >= ?min) } ORDER BY ?fee LIMIT 1");
    private static final CallerConfig CONFIG =
            CallerConfig.defaults().withBreaker(BreakerConfig.defaults().withOpenFor(Duration.ofHours(1)));

    private TestCluster cluster;
    private RegistryClientConfig config;
    private RegistryClient providers;
    private RegistryClient client;
    private SemanticCopy copy;
    private Caller caller;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        cluster = new TestCluster(folder, 1, Map.of());
        providers = RegistryClient.connect(cluster.direct());
        config = cluster.throughLinks()
                .withCaller("checkout")
                .withKept(KeptConfig.defaults().withFile(folder.resolve("cache")));
    }

    private void connect() {
        client = RegistryClient.connect(config);
        copy = SemanticCopy.of(client, REASONING);
        caller = Caller.of(copy, AT_LEAST, CONFIG);
    }

    @AfterEach
    void stop() throws IOException {
        caller.close();
        client.close();
        providers.close();
        cluster.close();
    }

    private Registration deploy(int port, String provider, int fee) {
        return providers.register(provider, "10.0.0.1:" + port, offer(provider, fee));
    }

    /** Returns the port that has taken the call. */
    private int call(int min, int deadPort) {
        return caller.call(AT_LEAST.with("min", min), PATIENCE, Idempotency.IDEMPOTENT, host -> {
            if (host.instance().port() == deadPort) {
                throw new NotSent("refused");
            }
            return host.instance().port();
        });
    }

    @Test
    void valuesSelectTheirOwnHostsAndShareBreakersAndTurns() {
        IntStream.rangeClosed(1, 3).forEach(port -> deploy(port, "acme", 500));
        deploy(4, "giro", 900);
        connect();

        List<Integer> called =
                IntStream.range(0, 150).mapToObj(min -> call(min, 1)).toList();

        assertThat(called).containsOnly(2, 3);
        assertThat(caller.counters().retries()).isEqualTo(5);
        assertThat(call(501, 0)).isEqualTo(4);
        assertThatThrownBy(() -> call(901, 0))
                .isInstanceOf(NoHosts.class)
                .hasMessageContaining("min=…")
                .hasMessageNotContaining("901");
    }

    @Tag("extended")
    @Test
    void moreNewValuesAtOnceThanTheCallerKeepsAreAllAnswered() {
        deploy(1, "acme", 500);
        connect();

        List<CompletableFuture<Integer>> calls = IntStream.range(0, 250)
                .mapToObj(min -> caller.callAsync(
                                AT_LEAST.with("min", min),
                                PATIENCE,
                                Idempotency.IDEMPOTENT,
                                host -> CompletableFuture.completedFuture(
                                        host.instance().port()))
                        .toCompletableFuture())
                .toList();

        assertThat(calls).map(CompletableFuture::join).containsOnly(1);
    }

    @Tag("extended")
    @Test
    void outageKeepsNewValuesAnsweredAndTheCacheFileKeepsTheBackups() {
        deploy(1, "acme", 500);
        deploy(2, "giro", 900);
        connect();
        assertThat(call(0, 0)).isEqualTo(1);
        cluster.link(0).cut();
        await().until(() -> copy.select(AT_LEAST.with("min", 0)).freshness().stale());

        assertThat(IntStream.range(1, 250).map(min -> call(min, 1))).containsOnly(2);
        SemanticAnswer answer = copy.select(AT_LEAST.with("min", 501));
        assertThat(ports(answer)).containsExactly(2);
        assertThat(answer.freshness().stale()).isTrue();

        caller.close();
        client.close();
        connect();
        assertThat(call(0, 1)).isEqualTo(2);
        assertThat(ports(copy.select(AT_LEAST.with("min", 0)))).containsExactly(1);
    }

    @Tag("extended")
    @Test
    void readyCallerAnswersAnyValueInAnOutageEvenFromItsFallback() throws InterruptedException {
        IntStream.rangeClosed(1, 30).forEach(port -> deploy(port, "p" + port, 10 * port));
        providers.namespaces().put(new NamespaceInfo(new Namespace("dev"), List.of(Namespace.DEFAULT)));
        providers.inNamespace("dev").register("local", "10.0.0.1:99", offer("local", 50));
        config = config.withNamespace("dev");
        connect();
        assertThat(caller.awaitReady(PATIENCE)).isTrue();

        cluster.link(0).cut();
        await().until(() -> copy.select(AT_LEAST.with("min", 0)).freshness().stale());

        for (int use = 0; use < 3; use++) {
            assertThat(List.of(call(5, 0), call(285, 0), call(286, 29))).containsExactly(99, 29, 30);
            // A call that had waited for the registry would say so.
            assertThatThrownBy(() -> call(301, 0)).isInstanceOf(NoHosts.class).hasMessageStartingWith("no host of");
        }
    }

    @Tag("extended")
    @Test
    void callingThreadFiltersTheStoredRowsOfItsNamespaceAndItsFallback() {
        deploy(1, "acme", 900_000);
        providers.namespaces().put(new NamespaceInfo(new Namespace("dev"), List.of(Namespace.DEFAULT)));
        providers.inNamespace("dev").register("local", "10.0.0.1:99", offer("local", 400_000));
        config = config.withNamespace("dev");
        connect();
        AtomicInteger values = new AtomicInteger();

        for (int min : List.of(0, 500_000)) {
            await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> {
                CompletableFuture<Integer> call = caller.callAsync(
                                AT_LEAST.with("min", min + values.incrementAndGet()),
                                PATIENCE,
                                Idempotency.IDEMPOTENT,
                                host -> CompletableFuture.completedFuture(
                                        host.instance().port()))
                        .toCompletableFuture();
                boolean wasDoneAtOnce = call.isDone();
                assertThat(call.join()).isEqualTo(min == 0 ? 99 : 1);
                return wasDoneAtOnce;
            });
        }
    }

    @Test
    void retryOfANewValueFindsAReplicaThatHasStartedMeanwhile() throws InterruptedException {
        Registration former = deploy(1, "acme", 500);
        connect();
        assertThat(caller.awaitReady(PATIENCE)).isTrue();

        int called = caller.call(AT_LEAST.with("min", 7), PATIENCE.multipliedBy(3), Idempotency.IDEMPOTENT, host -> {
            if (host.instance().port() == 1) {
                deploy(2, "acme", 500);
                former.close();
                await().during(Duration.ofMillis(200))
                        .until(() -> ports(copy.select(AT_LEAST.with("min", 0))).equals(List.of(2)));
                throw new NotSent("refused");
            }
            return host.instance().port();
        });

        assertThat(called).isEqualTo(2);
    }

    @Tag("extended")
    @Test
    void selectorOutlivesItsLastWatchDuringAnOutage() {
        deploy(1, "acme", 5);
        config = cluster.throughLinks();
        connect();
        try (InstanceWatch watch = InstanceWatch.of(copy, cheapest(1), InstanceWatch.Listener.NONE)) {
            await().until(() -> watch.instances().isPresent());
            cluster.link(0).cut();
            await().until(watch::isStale);
        }

        assertThat(ports(copy.select(cheapest(1)))).containsExactly(1);
    }

    @Tag("extended")
    @Test
    void rememberedValuesAreJudgedAgainAndForgottenOnesStopCounting() {
        Registration former = deploy(1, "acme", 2_000);
        Registration dear = deploy(2, "giro", 3_000);
        connect();
        call(2_500, 0);
        IntStream.range(0, 1_100).forEach(min -> call(min == 500 ? 1_999 : min, 0));
        await().until(() -> !isSafeToDrain(dear));

        Registration successor = deploy(3, "acme", 1_500);
        awaitReviews(() -> isSafeToDrain(dear));
        assertThat(isSafeToDrain(former, dear))
                .as("a remembered value needs one of them")
                .isFalse();

        Registration last = deploy(4, "acme", 1_999);
        awaitReviews(() -> isSafeToDrain(former, dear));
        assertThat(isSafeToDrain(former, dear, successor, last)).isFalse();
        assertThat(providers.inventory().callers(CallersQuery.ALL).callers())
                .noneMatch(CallerRow::unmet)
                .anyMatch(row -> row.query().contains("only the last 1,000 sets of values count"));
    }

    private void awaitReviews(BooleanSupplier condition) {
        await().until(() -> {
            copy.runtime().review().toCompletableFuture().join();
            return condition.getAsBoolean();
        });
    }

    private boolean isSafeToDrain(Registration... hosts) {
        InstanceChange change = new InstanceChange(
                Stream.of(hosts).map(Registration::id).toList(),
                new InstanceChange.SetStatus(InstanceStatus.DRAINING, Optional.empty()),
                new ChangeOptions(true, true, Optional.empty(), Set.of(), false));
        return providers.inventory().change(change, PATIENCE).isSafe();
    }
}
