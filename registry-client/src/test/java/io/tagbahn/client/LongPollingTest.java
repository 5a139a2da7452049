// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.internal.inference.mirror.CatalogMirror;
import io.tagbahn.client.internal.transport.Callbacks;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.client.internal.transport.RegistryNode;
import io.tagbahn.client.internal.transport.WatchDelta;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.client.internal.watches.WatchDelivery;
import io.tagbahn.client.internal.watches.WatchLoop;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import io.tagbahn.model.TagPeers;
import io.tagbahn.model.Unreachable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Consecutive long polls, in virtual time. */
class LongPollingTest {

    private static final LookupQuery<?> TARGET = new LookupQuery.Tagged(List.of("books"));

    private final SimulatedClient client = new SimulatedClient(RegistryClientConfig.defaults(), 3, 11);
    private final List<ChangingNode> nodes =
            client.nodes.stream().map(node -> new ChangingNode(client.timer)).toList();
    private final PollingContext loops =
            new PollingContext(client.guard, client.timer, client.timer, new SplittableRandom(12), () -> false);
    private final List<TagPeers> told = new ArrayList<>();
    private final List<RegistryException> errors = new ArrayList<>();
    private final WatchListener<TagPeers> listener = new WatchListener<>() {
        @Override
        public void changed(TagPeers answer) {
            told.add(answer);
        }

        @Override
        public void failed(RegistryException error) {
            errors.add(error);
        }
    };

    LongPollingTest() {
        IntStream.range(0, nodes.size()).forEach(i -> client.nodes.get(i).meaning = Optional.of(nodes.get(i)));
    }

    private WatchLoop watch(QueueingExecutor callbacks) {
        return new WatchLoop(
                        loops,
                        TARGET,
                        new WatchDelivery<>(new Callbacks(callbacks), client.timer, WatchUpdate::tags, listener))
                .start();
    }

    private int calls() {
        return nodes.stream().mapToInt(node -> node.calls.size()).sum();
    }

    private ChangingNode asked() {
        return nodes.stream().filter(node -> !node.calls.isEmpty()).findFirst().orElseThrow();
    }

    @Test
    void watchStaysWithItsNodeUntilThatFails() {
        nodes.forEach(node -> node.answersAfter = Duration.ofMillis(200));
        watch(new QueueingExecutor(1));
        client.timer.run(Duration.ofSeconds(2));
        ChangingNode first = asked();
        assertThat(first.calls).hasSizeGreaterThan(8).hasSize(calls());
        first.failure = Optional.of(new Unreachable("gone"));
        client.timer.run(Duration.ofSeconds(1));
        int calls = first.calls.size();
        first.failure = Optional.empty();
        client.timer.run(Duration.ofSeconds(20));
        assertThat(first.calls).as("it does not come back at once").hasSize(calls);
        assertThat(nodes).filteredOn(node -> !node.calls.isEmpty()).hasSize(2);
        assertThat(nodes.stream().flatMap(node -> node.tokens.stream()).filter(Optional::isEmpty))
                .as("the other node goes on from the token")
                .hasSize(1);
    }

    @Test
    void watchReturnsToItsNodeAfterThatHasRecovered() {
        nodes.forEach(node -> node.answersAfter = Duration.ofSeconds(1));
        watch(new QueueingExecutor(1));
        client.timer.run(Duration.ofSeconds(2));
        ChangingNode first = asked();
        first.failure = Optional.of(new Unreachable("gone"));
        client.timer.run(Duration.ofSeconds(10));
        first.failure = Optional.empty();
        var _ = client.guard.read((node, context) -> node.members(context)); // probes the node
        client.timer.run(Duration.ofSeconds(30));
        int elsewhere = calls() - first.calls.size();
        client.timer.run(Duration.ofMinutes(2));
        assertThat(first.calls).hasSizeGreaterThan(100).hasSize(calls() - elsewhere);
    }

    @Test
    void watchesStayWhereTheyAreIfTheirFirstNodeIsFull() {
        nodes.forEach(node -> node.answersAfter = Duration.ofSeconds(30));
        QueueingExecutor callbacks = new QueueingExecutor(1_000);
        IntStream.range(0, 300).forEach(i -> watch(callbacks));
        ChangingNode first = asked();
        first.failure = Optional.of(new Unreachable("gone"));
        client.timer.run(Duration.ofSeconds(40));
        first.failure = Optional.of(new Overloaded("too many watches", Signal.TRY_ELSEWHERE, Optional.empty()));
        first.answersAfter = Duration.ofMillis(1);
        var _ = client.guard.read((node, context) -> node.members(context));
        client.timer.run(Duration.ofSeconds(25));
        callbacks.runAll();
        assertThat(first.calls).hasSize(600);
        assertThat(errors).isEmpty();
    }

    @Test
    void watchesOfOneClientShareANodeAndClientsSpreadEvenly() {
        int[] clientsPerNode = new int[3];
        for (int seed = 0; seed < 1_500; seed++) {
            SimulatedClient other = new SimulatedClient(RegistryClientConfig.defaults(), 3, seed);
            List<RegistryNode> picked = IntStream.range(0, 5)
                    .mapToObj(i -> other.picker
                            .pickForPoll(List.of(), Optional.empty())
                            .node())
                    .distinct()
                    .toList();
            assertThat(picked).hasSize(1);
            clientsPerNode[other.nodes.indexOf(picked.get(0))]++;
        }
        assertThat(IntStream.of(clientsPerNode)).allMatch(count -> count > 425);
    }

    @Test
    void restartEndsTheBackoffOfAllWatches() {
        IntStream.range(0, 20).forEach(i -> watch(new QueueingExecutor(1)));
        client.timer.run(Duration.ofSeconds(1));
        client.restarts.connectionLost();
        nodes.forEach(node -> node.failure = Optional.of(new Unreachable("gone")));
        client.timer.run(Duration.ofSeconds(20));
        client.nodes.forEach(node -> node.startedAt = client.timer.elapsed());
        nodes.forEach(node -> node.failure = Optional.empty());
        client.timer.runUntil(Duration.ofSeconds(5), () -> client.tally.staleWatches.size() < 20);
        client.timer.run(Duration.ofMillis(200));
        assertThat(client.tally.staleWatches).isEmpty();
    }

    /** Runs a watch for a few responses, each of which has one row and, if the watch takes it, a delta. */
    private List<Instance> lastListAfterDeltas(Function<String, WatchDelta> delta) {
        nodes.forEach(node -> node.delta = delta.andThen(Optional::of));
        QueueingExecutor callbacks = new QueueingExecutor(1);
        watch(callbacks);
        client.timer.run(Duration.ofSeconds(1));
        callbacks.runAll();
        assertThat(errors).isEmpty();
        return told.get(told.size() - 1).allInstances();
    }

    @Test
    void listenerGetsTheAssembledList() {
        List<Instance> list = lastListAfterDeltas(token -> {
            int rows = Integer.parseInt(token.substring(1));
            return new WatchDelta(token, rows, List.of(new WatchDelta.Range(rows, 1), new WatchDelta.Range(0, rows)));
        });
        assertThat(asked().offers).containsOnly(true);
        assertThat(list).extracting(Instance::port).hasSizeGreaterThan(10).endsWith(3, 2, 1);
    }

    @ParameterizedTest
    @CsvSource({
        "other, 1, 0, 1",
        "'', 2, 0, 1",
        "'', 1, -1, 1",
        "'', 1, 0, 0",
        "'', 1, 2, 1",
        "'', 1, 1, 2147483647",
        "'', 1, 0, 2"
    })
    void deltaThatDoesNotFitIsReplacedByTheWholeResult(String tokenSuffix, int baseRows, int start, int count) {
        WatchDelta.Range range = new WatchDelta.Range(start, count);
        assertThat(lastListAfterDeltas(token -> new WatchDelta(token + tokenSuffix, baseRows, List.of(range, range))))
                .hasSize(1);
        assertThat(asked().offers).startsWith(true, true, false, true);
        assertThat(asked().tokens.subList(1, 3)).containsOnly(Optional.of("w1"));
    }

    @Test
    void rapidResponsesArePaced() {
        watch(new QueueingExecutor(1));
        client.timer.run(Duration.ofSeconds(1));
        assertThat(asked().calls.subList(0, 2))
                .as("a change right after the first answer is not held up")
                .allMatch(time -> time.toMillis() < 50);
        assertThat(calls()).isBetween(18, 22);
    }

    @Test
    void changesOfEntriesArePaced() {
        CatalogMirror copy = new CatalogMirror(
                loops, InferenceConfig.defaults(), (added, removed) -> CompletableFuture.completedFuture(null));
        copy.start();
        client.timer.run(Duration.ofSeconds(1));
        assertThat(calls()).isBetween(18, 22);
        copy.close();
    }

    @Test
    void failedUpdateIsRedeliveredBeforeTheNextOne() {
        List<String> taken = new ArrayList<>();
        AtomicInteger refusals = new AtomicInteger();
        CatalogMirror copy = new CatalogMirror(loops, InferenceConfig.defaults(), (added, removed) -> {
            if (refusals.incrementAndGet() % 3 == 1) {
                throw new RejectedExecutionException("no room");
            }
            if (refusals.get() % 3 == 2) {
                return CompletableFuture.failedFuture(new OutOfMemoryError("told by a test"));
            }
            taken.addAll(added);
            return CompletableFuture.completedFuture(null);
        });
        copy.start();
        client.timer.run(Duration.ofSeconds(3));
        copy.close();
        assertThat(taken).hasSizeGreaterThan(5).doesNotHaveDuplicates();
        assertThat(taken.subList(0, 3)).containsExactly("e1", "e2", "e3");
    }

    @Test
    void resultIsDeliveredOnceTheExecutorHasCapacity() {
        QueueingExecutor callbacks = new QueueingExecutor(0);
        watch(callbacks);
        client.timer.run(Duration.ofSeconds(1));
        assertThat(told).isEmpty();
        callbacks.room = 1;
        client.timer.run(Duration.ofMillis(200));
        callbacks.runAll();
        assertThat(told).hasSize(1);
        client.timer.run(Duration.ofMillis(200));
        assertThat(callbacks.waiting)
                .as("one waits, whatever the number of answers")
                .hasSize(1);
    }

    @Test
    void rejectionIsDeliveredOnceTheExecutorHasCapacity() {
        QueueingExecutor callbacks = new QueueingExecutor(0);
        nodes.forEach(node -> node.failure = Optional.of(new InvalidArgument("target", "is none")));
        watch(callbacks);
        client.timer.run(Duration.ofSeconds(1));
        callbacks.room = 1;
        client.timer.run(Duration.ofMillis(200));
        callbacks.runAll();
        assertThat(errors).hasSize(1).first().isInstanceOf(InvalidArgument.class);
        assertThat(calls())
                .as("a rejection may pass, so the watch keeps trying")
                .isGreaterThan(1);
    }

    @Test
    void nothingIsDeliveredAfterClose() {
        QueueingExecutor callbacks = new QueueingExecutor(1);
        WatchLoop watch = watch(callbacks);
        client.timer.run(Duration.ofMillis(100));
        assertThat(callbacks.waiting).hasSize(1);
        watch.close();
        callbacks.runAll();
        client.timer.run(Duration.ofSeconds(1));
        callbacks.runAll();
        assertThat(told).isEmpty();
        assertThat(errors).isEmpty();
    }

    @Test
    void taskIsNotOfferedToAStoppedExecutor() {
        QueueingExecutor thread = new QueueingExecutor(1);
        AtomicInteger done = new AtomicInteger();
        CoalescingTask task = new CoalescingTask(thread, client.timer, done::incrementAndGet);
        task.request();
        task.request();
        thread.runAll();
        assertThat(done).hasValue(1);
        thread.shutdown();
        task.request();
        client.timer.run(Duration.ofSeconds(1));
        task.request();
        client.timer.run(Duration.ofSeconds(1));
        assertThat(done).hasValue(1);
    }
}
