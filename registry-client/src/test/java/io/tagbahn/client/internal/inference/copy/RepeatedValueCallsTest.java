// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.SteppedTimer;
import io.tagbahn.client.TestShop;
import io.tagbahn.client.VirtualTimeClient;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.internal.calls.VirtualTimeCallers;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A caller whose values come again, in virtual time. */
@Tag("extended")
class RepeatedValueCallsTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MOMENT = Duration.ofMillis(10);

    /** Its value is in a subquery, so stored rows cannot replace a run. */
    private static final SparqlSelector CHEAPEST = TestShop.selector("""
            { { SELECT ?provider ?fee { ?provider a :payment ; :offers [ :fee ?fee ] FILTER (?fee <= ?max) }
                ORDER BY ?fee LIMIT 50 } } ORDER BY ?fee LIMIT 1""");

    private static final SparqlSelector TIMED = TestShop.selector("""
            { ?provider a :payment ; :offers [ :fee ?fee ] FILTER (?fee <= ?max && YEAR(NOW()) > 1000) }
            ORDER BY ?fee LIMIT 1""");

    private final SteppedTimer timer = new SteppedTimer();
    private final InMemoryNamespace node = new InMemoryNamespace(timer);
    private Duration queryTime = Duration.ofMillis(1);
    private final VirtualTimeClient client =
            VirtualTimeClient.connect(timer, node, job -> job == ClientContext.Job.REASONER ? MOMENT : queryTime);
    private final SemanticCopy copy =
            SemanticCopy.of(client.client(), List.of(), TestShop.rules("").withTags());
    private Caller caller = VirtualTimeCallers.of(timer, copy, CHEAPEST);
    private IntFunction<CompletableFuture<Integer>> hosts = CompletableFuture::completedFuture;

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

    /** Returns the port of the host that has answered. */
    private CompletableFuture<Integer> call(SparqlSelector values, Duration timeout, Duration pause) {
        CompletableFuture<Integer> call = caller.<Integer>callAsync(
                        values,
                        timeout,
                        Idempotency.NOT_IDEMPOTENT,
                        host -> hosts.apply(host.instance().port()))
                .toCompletableFuture();
        timer.run(pause);
        return call;
    }

    private SparqlSelector repeated(SparqlSelector query, int feeMax) {
        SparqlSelector values = query.with("max", feeMax);
        for (int i = 0; i < 3; i++) {
            assertThat(call(values, SECOND, Duration.ofMillis(100))).isCompletedWithValue(1);
        }
        return values;
    }

    private CompletableFuture<Integer> answerAfter(Duration time, int port) {
        CompletableFuture<Integer> answer = new CompletableFuture<>();
        timer.after(time, () -> answer.complete(port));
        return answer;
    }

    /** Counts the calls by their port, or by their failure. */
    private static Map<String, Long> outcomes(List<CompletableFuture<Integer>> calls) {
        return calls.stream()
                .map(call -> call.handle((port, error) -> error == null ? "port " + port : error.toString())
                        .getNow("open"))
                .collect(Collectors.groupingBy(outcome -> outcome, Collectors.counting()));
    }

    /** Draws the time of a query, the pauses between calls, and changes of fees. Giro always qualifies. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void valueInUseNeverWaitsAndNoCallFollowsAnOldFee(long seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        boolean isTimed = random.nextBoolean();
        SparqlSelector values = repeated(isTimed ? TIMED : CHEAPEST, 9);
        queryTime = Duration.ofMillis(random.nextInt(600));
        Duration settling = SECOND.plus(queryTime.multipliedBy(3));
        Duration inUseFor = isTimed ? Duration.ofSeconds(10) : Duration.ofMinutes(4);
        Duration sinceChange = settling;
        Duration sinceCall = Duration.ZERO;
        int cheapest = 1;
        for (int step = 0; step < 60; step++) {
            if (random.nextInt(3) == 0) {
                cheapest = 1 + random.nextInt(2);
                node.register(1, TestShop.offer("acme", cheapest == 1 ? 1 : 10 + step));
                sinceChange = Duration.ZERO;
            }
            Duration pause = step % 30 == 20
                    ? Duration.ofMinutes(6)
                    : Duration.ofMillis(random.nextInt(step % 3 == 0 ? 100 : 3_000));
            timer.run(pause);
            sinceChange = sinceChange.plus(pause);
            sinceCall = sinceCall.plus(pause);

            CompletableFuture<Integer> call = call(values, Duration.ofSeconds(5), MOMENT);
            assertThat(call.isDone() || sinceCall.compareTo(inUseFor) > 0)
                    .as("step %d is answered at once", step)
                    .isTrue();
            timer.runUntil(Duration.ofSeconds(5), call::isDone);
            assertThat(call.join())
                    .as("step %d", step)
                    .isIn(sinceChange.compareTo(settling) > 0 ? List.of(cheapest) : List.of(1, 2));
            sinceCall = Duration.ZERO;
        }
    }

    @Test
    void hostThatRestartsBetweenTwoCallsLosesItsOpenBreaker() {
        SparqlSelector values = repeated(CHEAPEST, 1);
        hosts = port -> CompletableFuture.failedFuture(new NotSent("refused"));
        for (int i = 0; i < 10; i++) {
            var _ = call(values, SECOND, MOMENT.multipliedBy(10));
        }
        node.withdrawn.add(1);
        node.remove(1);
        timer.run(Duration.ofMillis(300));

        hosts = port -> answerAfter(SECOND, port);
        node.withdrawn.remove(1);
        node.register(1, TestShop.offer("acme", 1));
        timer.run(Duration.ofMillis(300));
        List<CompletableFuture<Integer>> calls = Stream.generate(() -> call(values, SECOND.multipliedBy(2), MOMENT))
                .limit(10)
                .toList();
        timer.run(SECOND.multipliedBy(2));

        assertThat(outcomes(calls)).isEqualTo(Map.of("port 1", 10L));
    }

    @Test
    void providerThatStoppedQualifyingLongAgoGetsNoCall() {
        SparqlSelector values = repeated(CHEAPEST, 9);
        queryTime = Duration.ofMillis(300);
        node.register(1, TestShop.offer("acme", 50));
        timer.run(Duration.ofMinutes(2));

        assertThat(call(values, SECOND, SECOND)).isCompletedWithValue(2);
    }

    @Test
    void changeDelaysNoneOfManyValuesByMoreThanOneQuery() {
        List<SparqlSelector> values =
                IntStream.range(10, 50).mapToObj(max -> repeated(CHEAPEST, max)).toList();
        queryTime = Duration.ofMillis(100);
        node.register(3, TestShop.offer("dear", 99));
        timer.run(Duration.ofMillis(200));

        List<CompletableFuture<Integer>> calls = values.stream()
                .map(each -> call(each, Duration.ofSeconds(10), Duration.ZERO))
                .toList();
        timer.run(queryTime.plus(MOMENT));

        assertThat(outcomes(calls)).containsOnlyKeys("port 1");
    }

    @Test
    void callsThatFitTheirTimeoutSurviveAnUnrelatedChange() {
        SparqlSelector values = repeated(CHEAPEST, 9);
        hosts = port -> answerAfter(Duration.ofMillis(800), port);
        queryTime = Duration.ofMillis(300);
        node.register(3, TestShop.offer("dear", 99));

        List<CompletableFuture<Integer>> calls = Stream.generate(() -> call(values, SECOND, Duration.ofMillis(50)))
                .limit(20)
                .toList();
        timer.run(SECOND);

        assertThat(outcomes(calls)).containsOnlyKeys("port 1");
    }

    @Test
    void vanishedHostGetsCallsWithoutAWaitForSlowQueries() {
        SparqlSelector values = repeated(CHEAPEST, 1);
        queryTime = Duration.ofMillis(600);
        node.remove(1);

        List<CompletableFuture<Integer>> calls = Stream.generate(
                        () -> call(values, Duration.ofMillis(500), Duration.ofMillis(100)))
                .limit(100)
                .toList();
        timer.run(SECOND);

        assertThat(outcomes(calls)).containsOnlyKeys("port 1");
    }

    @Test
    void queryWithTheTimeMayTakeLongerThanACall() {
        caller = VirtualTimeCallers.of(timer, copy, TIMED);
        timer.run(SECOND);
        queryTime = Duration.ofMillis(300);

        List<CompletableFuture<Integer>> calls = Stream.generate(
                        () -> call(TIMED.with("max", 9), Duration.ofMillis(200), SECOND))
                .limit(10)
                .toList();

        assertThat(outcomes(calls.subList(2, 10))).containsOnlyKeys("port 1");
    }

    @Test
    void queryWithTheTimeDelaysNoCall() {
        caller = VirtualTimeCallers.of(timer, copy, TIMED);
        timer.run(SECOND);
        SparqlSelector values = repeated(TIMED, 9);
        queryTime = Duration.ofMillis(50);

        assertThat(Stream.generate(() -> {
                            timer.run(Duration.ofMillis(300));
                            return call(values, SECOND, MOMENT).isDone();
                        })
                        .limit(10))
                .containsOnly(true);
    }

    @Test
    void valueAmongVeryManyProvidersFollowsAChangeBeforeAnOutage() {
        IntStream.range(10, 1_020).forEach(port -> node.register(port, TestShop.offer("p" + port, port)));
        SparqlSelector query = SparqlSelector.parse(TestShop.cheapest(1).text());
        caller.close();
        caller = VirtualTimeCallers.of(timer, copy, query);
        timer.run(SECOND.multipliedBy(2));
        SparqlSelector values = query.with("max", 2_000);
        for (int i = 0; i < 3; i++) {
            assertThat(call(values, SECOND, SECOND)).isCompletedWithValue(1);
        }
        node.register(3, TestShop.offer("free", 0));
        timer.run(Duration.ofSeconds(3));
        node.rejection = Optional.of(new Unreachable("refused"));
        timer.run(Duration.ofSeconds(3));

        assertThat(call(values, SECOND, SECOND)).isCompletedWithValue(3);
    }
}
