// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.SimulatedClient;
import io.tagbahn.client.SteppedTimer;
import io.tagbahn.client.TestShop;
import io.tagbahn.client.VirtualTimeClient;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.internal.calls.VirtualTimeCallers;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A caller whose values never repeat, in virtual time. */
@Tag("extended")
class NewValueCallsTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final SparqlSelector CHEAPEST = TestShop.cheapest(1);

    private final SteppedTimer timer = new SteppedTimer();
    private final InMemoryNamespace node = new InMemoryNamespace(timer);
    private Duration runTime = Duration.ofMillis(10);
    private Duration queryTime = Duration.ofMillis(1);
    private final VirtualTimeClient client =
            VirtualTimeClient.connect(timer, node, job -> job == ClientContext.Job.REASONER ? runTime : queryTime);
    private final SemanticCopy copy =
            SemanticCopy.of(client.client(), List.of(), TestShop.rules("").withTags());
    private final Caller caller = VirtualTimeCallers.of(timer, copy, SparqlSelector.parse(CHEAPEST.text()));
    private int failingPort;
    private int values = 7_000;

    @BeforeEach
    void start() {
        node.register(1, TestShop.offer("acme", 1));
        node.register(2, TestShop.offer("giro", 2));
        timer.run(SECOND);
    }

    @AfterEach
    void stop() {
        copy.close();
        client.close();
    }

    private CompletableFuture<Instance> call(int feeMax, Duration timeout, Duration pause) {
        CompletionStage<Instance> call = caller.callAsync(
                CHEAPEST.with("max", new BigDecimal(feeMax + "." + values++)),
                timeout,
                Idempotency.NOT_IDEMPOTENT,
                host -> host.instance().port() == failingPort
                        ? CompletableFuture.failedFuture(new IOException("status 500"))
                        : CompletableFuture.completedFuture(host.instance()));
        timer.run(pause);
        return call.toCompletableFuture();
    }

    private CompletableFuture<Instance> call() {
        return call(9, SECOND, Duration.ofMillis(200));
    }

    private void deregister(int port) {
        node.withdrawn.add(port);
        node.remove(port);
    }

    @Test
    void repairedProviderGetsItsCallsAtOnce() {
        failingPort = 1;
        assertThat(Stream.generate(this::call).limit(200).toList())
                .anyMatch(CompletableFuture::isCompletedExceptionally);
        deregister(1);
        timer.run(Duration.ofSeconds(6));

        failingPort = 0;
        node.register(1, TestShop.offer("acme", 1));
        timer.run(SECOND);

        assertThat(call()).isCompletedWithValueMatching(host -> host.port() == 1);
    }

    @Test
    void callGetsTheCurrentNamedPorts() {
        for (int port : List.of(7_001, 7_002, 7_001)) {
            Instance host = SimulatedClient.instance("pay", 1).withNamedPorts(Map.of("admin", port));
            node.register(host, TestShop.offer("acme", 1));
            timer.run(SECOND);

            assertThat(call()).isCompletedWithValue(host);
        }
    }

    @Test
    void overloadEndsWithItsCause() {
        queryTime = Duration.ofMillis(40);
        List<CompletableFuture<Instance>> calls = Stream.generate(() -> call(9, SECOND, Duration.ofNanos(2_500_000)))
                .limit(2_000)
                .toList();
        timer.run(SECOND);

        assertThat(call()).isCompletedWithValueMatching(host -> host.port() == 1);
        assertThat(calls).filteredOn(call -> !call.isCompletedExceptionally()).hasSizeGreaterThan(450);
    }

    @Test
    void limitedNumberOfCallsWaitsForTheReasonerOutsideTheBulkhead() {
        assertThat(call(0, PATIENCE, Duration.ofMillis(10))).isCompletedExceptionally();
        runTime = Duration.ofSeconds(5);
        node.register(3, TestShop.offer("free", 0));
        timer.run(Duration.ofMillis(200));

        List<CompletableFuture<Instance>> calls = Stream.generate(() -> call(0, PATIENCE, Duration.ofMillis(2)))
                .limit(1_001)
                .toList();

        assertThat(calls).filteredOn(CompletableFuture::isDone).containsExactly(calls.get(1_000));
        assertThat(call()).isCompletedWithValueMatching(host -> host.port() == 1);
        timer.run(runTime);
        assertThat(calls.subList(0, 1_000))
                .allMatch(call -> call.isDone() && call.join().port() == 3);
    }

    @Test
    void hostsThatHaveReplicasLeaveWithoutAWaitForASuccessor() {
        IntStream.range(10, 20).forEach(port -> node.register(port, TestShop.offer("acme", 1)));
        timer.run(SECOND);
        IntStream.range(10, 20).forEach(this::deregister);
        node.catalogLag = () -> Duration.ofSeconds(5);
        timer.run(Duration.ofMillis(300));

        assertThat(call(0, PATIENCE, Duration.ofMillis(10))).isCompletedExceptionally();
        assertThat(List.of(call(), call(), call())).allMatch(call -> call.join().port() == 1);
    }

    @ParameterizedTest
    @CsvSource({"true, 0, 1", "false, 0, 1", "false, 100, 50"})
    void hostThatHasFailedACheckGetsNoCallOnceItNoLongerQualifies(boolean recovers, int weight, int fee) {
        deregister(2);
        node.failCheck(1);
        timer.run(SECOND);
        assertThat(call()).isCompletedWithValueMatching(host -> host.port() == 1);

        if (recovers) {
            node.register(1, TestShop.offer("acme", 1));
            timer.run(SECOND);
        }
        node.register(SimulatedClient.instance("pay", 1).withWeight(weight), TestShop.offer("acme", fee));
        if (!recovers) {
            node.failCheck(1);
        }
        timer.run(SECOND);

        assertThat(call()).isCompletedExceptionally();
    }

    @Test
    void latestOfManyVanishedProvidersStillGetsCalls() {
        for (int port = 10; port < 30; port++) {
            node.register(port, TestShop.offer("p" + port, port < 29 ? port : 0));
            timer.run(Duration.ofMillis(500));
            node.remove(port);
            timer.run(Duration.ofMillis(500));
        }

        assertThat(call(0, SECOND, SECOND)).isCompletedWithValueMatching(host -> host.port() == 29);
    }

    @Test
    void vanishedHostGetsNoCallAfterItsGracePeriod() {
        List.of(1, 2).forEach(node::remove);
        timer.run(Duration.ofSeconds(29));
        assertThat(call()).isCompletedWithValueMatching(host -> host.port() == 1);
        assertThat(call(0, SECOND, SECOND)).isCompletedExceptionally();

        assertThat(call()).isCompletedExceptionally();
    }

    @Test
    void callDoesNotWaitWhileTheRegistryIsDown() {
        node.rejection = Optional.of(new Unreachable("refused"));
        timer.run(Duration.ofSeconds(5));

        assertThat(call(0, PATIENCE, Duration.ofMillis(10))).isCompletedExceptionally();
    }

    @Test
    void changesOfTheProvidersAreLoggedAtALimitedRateAndWithoutValues() {
        List<String> lines = new ArrayList<>();
        Logger log = Logger.getLogger("io.tagbahn.client.internal.inference.copy.SelectionLog");
        log.setFilter(line -> !lines.add(line.getMessage()));
        try {
            for (int version = 0; version < 25; version++) {
                node.register(1, TestShop.offer("acme" + version, 1));
                timer.run(SECOND);
                assertThat(List.of(call(), call())).allMatch(CompletableFuture::isDone);
            }
        } finally {
            log.setFilter(null);
        }

        assertThat(lines)
                .isEqualTo(IntStream.range(0, 20)
                        .mapToObj(version -> CHEAPEST.name() + " selects " + TestShop.NS + "acme" + version)
                        .toList());
    }
}
