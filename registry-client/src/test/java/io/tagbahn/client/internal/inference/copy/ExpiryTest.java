// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import static io.tagbahn.client.TestShop.ports;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.TestShop;
import io.tagbahn.client.internal.inference.index.RegistryIndex;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A query with {@code NOW()} follows the clock, in virtual time. */
class ExpiryTest {

    private static final SparqlSelector CERTIFIED = TestShop.selector(
            "{ ?provider a :payment ; :fee ?fee ; :until ?until FILTER (?until > NOW()) } ORDER BY ?fee LIMIT 1");

    private final SimulatedInference inference = new SimulatedInference(Reasoning.rdfs());
    private final Instant expiry = inference.clock().instant().plusSeconds(10);

    @BeforeEach
    void register() {
        register(1, expiry);
        register(2, expiry.plusSeconds(3600));
    }

    private void register(int port, Instant until) {
        inference.node.register(
                port,
                TestShop.describe(
                        ":p%d a :payment ; :fee %d ; :until '%s'^^<http://www.w3.org/2001/XMLSchema#dateTime> ."
                                .formatted(port, port, until)));
    }

    private static List<Integer> portsOf(AtomicReference<LiveQuery.Update> last) {
        return ports(Objects.requireNonNull(last.get()).answer());
    }

    private void runUntil(Instant time) {
        inference.timer.run(Duration.between(inference.clock().instant(), time));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void watchMovesWithinASecondOfAnExpiry(boolean isRegistryDown) {
        AtomicReference<LiveQuery.Update> last = inference.watch(CERTIFIED);
        inference.node.rejection = isRegistryDown ? Optional.of(new Unreachable("down")) : Optional.empty();

        runUntil(expiry.minusMillis(1));
        assertThat(portsOf(last)).containsExactly(1);
        runUntil(expiry.plusSeconds(1));
        assertThat(portsOf(last)).containsExactly(2);
    }

    @Test
    void passingTimeNeitherNotifiesAWatchNorMakesItsAnswerStale() {
        AtomicReference<LiveQuery.Update> last = inference.watch(CERTIFIED);
        var live = inference.follow(CERTIFIED.withTies());
        LiveQuery.Update first = last.get();

        inference.throughout(
                Duration.ofSeconds(5),
                () -> assertThat(SimulatedInference.answer(live).freshness().stale())
                        .isFalse());

        assertThat(last.get()).isSameAs(first);
    }

    @Test
    void indexAndNewValuesUseTheTimeOfTheCall() {
        inference.follow(CERTIFIED);
        RegistryIndex index = inference.newIndex();
        runUntil(expiry.minusMillis(200));
        assertThat(ports(inference.await(index.answer(CERTIFIED)))).containsExactly(1);

        runUntil(expiry);

        assertThat(ports(inference
                        .await(inference.selectOnce(CERTIFIED))
                        .orElseThrow()
                        .answer()))
                .containsExactly(2);
        assertThat(ports(inference.await(index.answer(CERTIFIED)))).containsExactly(2);
    }

    @Test
    void vanishedHostIsKeptOnlyUntilItExpires() {
        inference.node.withdrawn.add(2);
        inference.node.remove(2);
        AtomicReference<LiveQuery.Update> last = inference.watch(CERTIFIED);
        inference.node.remove(1);

        runUntil(expiry.minusMillis(100));
        assertThat(portsOf(last)).containsExactly(1);
        runUntil(expiry.plusSeconds(1));
        assertThat(portsOf(last)).isEmpty();
    }

    @Test
    void queryStopsRunningOnceItIsReleased() {
        inference.startWatch(CERTIFIED, Duration.ZERO, update -> {}).close();
        inference.timer.run(Duration.ofSeconds(1));
        int queries = inference.queriesStarted;

        inference.timer.run(Duration.ofSeconds(5));

        assertThat(inference.queriesStarted).isEqualTo(queries);
    }
}
