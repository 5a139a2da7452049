// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.lookup.WatchService;
import io.tagbahn.server.service.lookup.WatchService.Position;
import io.tagbahn.server.service.lookup.WatchService.Update;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A watch follows the mark and the total of its result, also while the instances stay the same. */
@org.junit.jupiter.api.Tag("extended")
final class WatchMarksSimulationTest {

    private static final Optional<Duration> WAIT = Optional.of(Duration.ofSeconds(30));
    private static final CallContext CALLER = CallContext.NONE;

    enum Kind {
        TAGS,
        CONCEPT,
        QUERY
    }

    private final SimulatedCluster cluster = new SimulatedCluster(1, 1);
    private final Services services;

    /** Its only owner is not the node that serves the watches. */
    private final String tag;

    WatchMarksSimulationTest() {
        cluster.withServices = true;
        cluster.startAll(3);
        cluster.run(Duration.ofSeconds(6));
        services = cluster.node("n0").services.orElseThrow().all();
        tag = IntStream.range(0, 1_000)
                .mapToObj(i -> "urn:x:card" + i)
                .filter(each -> cluster.node("n0")
                        .cluster
                        .view()
                        .owners(Tag.parse(each).spelling())
                        .equals(List.of("n1")))
                .findFirst()
                .orElseThrow();
        register(1);
        register(2);
    }

    private <T> T await(CompletionStage<T> call) {
        assertThat(cluster.runUntil(call.toCompletableFuture()::isDone, Duration.ofSeconds(30)))
                .isTrue();
        return call.toCompletableFuture().join();
    }

    private void register(int number) {
        await(services.registry()
                .register(
                        new RegisterRequest(
                                Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0." + number + ":80")),
                                List.of(Tag.parse(tag)),
                                Optional.of(Duration.ofHours(1)),
                                RegisterMode.REPLACE,
                                OptionalLong.empty()),
                        CALLER));
    }

    /** Starts a poll and lets it reach its wait. A query is limited to two instances. */
    private CompletableFuture<Update> poll(Kind kind, Optional<String> token, boolean delta) {
        WatchService watches = services.watches();
        Position position = new Position(token, delta);
        CompletionStage<Update> poll = switch (kind) {
            case TAGS -> watches.watchTags(List.of(tag), position, WAIT, CALLER);
            case CONCEPT -> watches.watchSemantic(MatchQuery.parse(tag), Optional.empty(), position, WAIT, CALLER);
            case QUERY ->
                watches.watchQuery(InstanceQuery.builder().all(tag).limit(2).build(), position, WAIT, CALLER);
        };
        cluster.run(Duration.ofSeconds(2));
        return poll.toCompletableFuture();
    }

    private static Optional<DegradedReason> mark(Update update) {
        return Stream.of(update.tags(), update.semantic(), update.query())
                .<Degradable>flatMap(Optional::stream)
                .map(Degradable::degradedReason)
                .findFirst();
    }

    @ParameterizedTest(name = "{0}, deltas: {1}")
    @CsvSource({"TAGS,false", "TAGS,true", "CONCEPT,false", "CONCEPT,true", "QUERY,false", "QUERY,true"})
    void watchLearnsWhenItsResultBecomesIncompleteAndCompleteAgain(Kind kind, boolean delta) {
        Update first = await(poll(kind, Optional.empty(), delta));
        CompletableFuture<Update> waiting = poll(kind, Optional.of(first.token()), delta);

        cluster.node("n1").cluster.ownership().stalled("registry-writer");
        Update marked = await(waiting);

        assertThat(mark(marked)).contains(DegradedReason.INCOMPLETE);
        assertThat(marked.delta().map(change -> change.base()))
                .isEqualTo(Optional.of(first.token()).filter(any -> delta));
        waiting = poll(kind, Optional.of(marked.token()), delta);
        assertThat(waiting).isNotDone();

        cluster.node("n1").cluster.ownership().recovered("registry-writer");
        Update unmarked = await(waiting);

        assertThat(mark(unmarked)).contains(DegradedReason.NONE);
        assertThat(unmarked.token()).isEqualTo(first.token());
    }

    @ParameterizedTest(name = "deltas: {0}")
    @CsvSource({"false", "true"})
    void totalFollowsInstancesBeyondTheLimit(boolean delta) {
        Update update = await(poll(Kind.QUERY, Optional.empty(), delta));
        for (int total = 3; total <= 4; total++) {
            CompletableFuture<Update> waiting = poll(Kind.QUERY, Optional.of(update.token()), delta);
            assertThat(waiting).isNotDone();
            register(total);
            update = await(waiting);

            assertThat(update.query().map(result -> result.total())).contains(total);
            assertThat(update.query().orElseThrow().instances()).hasSize(delta ? 0 : 2);
        }
    }

    /** An earlier release compares a token up to its first dot, and sends nothing after that dot without deltas. */
    @Test
    void tokensAreThoseOfEarlierReleasesUpToTheFirstDot() {
        String earlier = await(poll(Kind.QUERY, Optional.empty(), false)).token();
        assertThat(earlier).doesNotContain(".");

        register(3);

        assertThat(await(poll(Kind.QUERY, Optional.of(earlier), false)).token()).startsWith(earlier + ".");
    }
}
