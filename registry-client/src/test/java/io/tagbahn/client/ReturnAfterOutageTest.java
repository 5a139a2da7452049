// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.internal.transport.Callbacks;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.NodeListRefresher;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.client.internal.watches.WatchDelivery;
import io.tagbahn.client.internal.watches.WatchLoop;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Signal;
import io.tagbahn.model.Unreachable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a fleet of clients returns after all nodes have restarted, in virtual time. */
final class ReturnAfterOutageTest {

    private static final int CLIENTS = 100;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final Duration OUTAGE = Duration.ofSeconds(30);
    private static final RegistryClientConfig CONFIG =
            RegistryClientConfig.defaults().withKept(KeptConfig.defaults().withRefreshEvery(INTERVAL));
    private static final List<LookupQuery.Named> QUERIES = IntStream.range(0, 10)
            .mapToObj(i -> new LookupQuery.Named(new ServiceName("s" + i)))
            .toList();

    private final SteppedTimer timer = new SteppedTimer();
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final ChangingNode watched = new ChangingNode(timer);

    private void start(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        InMemoryRegistry registry = new InMemoryRegistry(timer);
        for (int i = 0; i < CLIENTS; i++) {
            SimulatedClient client = new SimulatedClient(CONFIG, 3, random.nextLong(), timer, registry);
            for (InMemoryNode node : client.nodes) {
                node.hosts = () -> List.of(SimulatedClient.instance("s", 1));
                node.meaning = Optional.of(watched);
            }
            QUERIES.forEach(query -> assertThat(client.kept.lookup(query)).isNotNull());
            clients.add(client);
        }
        timer.run(INTERVAL);
    }

    private void stopNodes() {
        watched.failure = Optional.of(new Unreachable("gone"));
        for (SimulatedClient client : clients) {
            client.restarts.connectionLost();
            client.nodes.forEach(node -> node.down = true);
        }
    }

    private void restartNodesAfterAnOutage() {
        stopNodes();
        timer.run(OUTAGE);
        watched.failure = Optional.empty();
        clients.stream().flatMap(client -> client.nodes.stream()).forEach(node -> {
            node.down = false;
            node.startedAt = timer.elapsed();
        });
    }

    private double attemptsPerSecond(Duration time) {
        long before = attempts();
        timer.run(time);
        return (attempts() - before) / (double) time.toSeconds();
    }

    private long attempts() {
        return clients.stream().mapToLong(client -> client.tally.attempts.sum()).sum();
    }

    private void assertAllFresh() {
        assertThat(clients)
                .allMatch(client -> QUERIES.stream()
                        .noneMatch(query ->
                                client.kept.lookup(query).join().freshness().stale()));
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void refreshesReturnAtTheirUsualRateWithinOneInterval(long seed) {
        start(seed);
        double usual = attemptsPerSecond(INTERVAL.multipliedBy(5));
        restartNodesAfterAnOutage();

        for (int second = 0; second < INTERVAL.toSeconds(); second++) {
            assertThat(attemptsPerSecond(SECOND) / usual)
                    .as("second %d", second)
                    .isLessThan(1.15);
        }
        timer.run(Duration.ofMillis(10));
        assertAllFresh();
    }

    static List<RegistryException> refusals() {
        return List.of(
                new NotReady("stalled", Optional.empty()), new Overloaded("cold", Signal.STOP, Optional.empty()));
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("refusals")
    void refreshThatFailsAfterTheReturnDoesNotWaitAnotherInterval(RegistryException refusal) {
        start(1);
        restartNodesAfterAnOutage();
        timer.run(Duration.ofSeconds(2));
        reject(Optional.of(refusal));
        timer.run(Duration.ofMillis(300));
        reject(Optional.empty());

        timer.run(INTERVAL.dividedBy(2).plusMillis(10));
        assertAllFresh();
    }

    private void reject(Optional<RegistryException> rejection) {
        clients.forEach(client -> client.nodes.forEach(node -> node.rejection = rejection));
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void watchesReturnOverFiveSecondsAlthoughLookupsNoticeTheRestartAtOnce(long seed) {
        start(seed);
        for (SimulatedClient client : clients) {
            new WatchLoop(
                            client.loops,
                            new LookupQuery.Tagged(List.of("books")),
                            new WatchDelivery<>(
                                    new Callbacks(new DirectExecutor()), timer, WatchUpdate::tags, result -> {}))
                    .start();
        }
        timer.run(SECOND);
        restartNodesAfterAnOutage();

        timer.run(SECOND);
        assertThat(clients.stream()
                        .filter(client -> client.tally.staleWatches.isEmpty())
                        .count())
                .isBetween(10L, 40L);
        timer.run(Duration.ofMillis(4_100));
        assertThat(clients).allMatch(client -> client.tally.staleWatches.isEmpty());
    }

    @Test
    void listOfNodesIsNotRetriedOnNodesThatHaveJustFailed() {
        SimulatedClient client = new SimulatedClient(CONFIG, 3, 1, timer, new InMemoryRegistry(timer));
        clients.add(client);
        new NodeListRefresher(client.loops, client.picker, CONFIG, address -> client.nodes.get(0), () -> true).start();
        stopNodes();
        timer.run(OUTAGE);

        assertThat(attemptsPerSecond(Duration.ofMinutes(2))).isBetween(0.2, 0.4);
    }
}
