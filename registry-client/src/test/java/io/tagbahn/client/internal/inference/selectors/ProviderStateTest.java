// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import static io.tagbahn.client.TestShop.describe;
import static io.tagbahn.client.TestShop.fact;
import static io.tagbahn.client.TestShop.offer;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.selector;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.TestShop;
import io.tagbahn.client.internal.inference.copy.SimulatedInference;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the selectors of a copy read while hosts change and the registry fails, in virtual time. */
@Tag("extended")
class ProviderStateTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final SparqlSelector AT_LEAST =
            selector("{ ?provider a :payment ; :offers [ :fee ?fee ] FILTER (?fee >= ?min) } ORDER BY ?fee LIMIT 1");

    private final SimulatedInference client = new SimulatedInference(TestShop.rules(""));

    private void start(int providers) {
        IntStream.rangeClosed(1, providers).forEach(port -> client.node.register(port, offer("p" + port, 10 * port)));
        client.follow(AT_LEAST.with("min", 0));
    }

    private SemanticAnswer select(SparqlSelector selector) {
        return client.await(client.selectOnce(selector)).orElseThrow().answer();
    }

    private List<Integer> atLeast(int min) {
        return ports(select(AT_LEAST.with("min", min)));
    }

    private void beginOutage() {
        client.node.rejection = Optional.of(new Unreachable("refused"));
        client.timer.run(Duration.ofSeconds(5));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ?provider a :payment ; :offers [ :fee ?fee ] FILTER (?fee < 0)                 | acme giro
            ?provider :offers/:fee 999                                                    | acme giro post
            [] ^:offers ?provider OPTIONAL { ?provider a :card } MINUS { ?provider :offers [] } | acme giro post
            { ?provider a :card } UNION { ?provider a :shipping } FILTER (false)          | acme post
            ?provider a :payment { SELECT ?x { ?provider a :card ; :price ?x } }          | acme giro
            ?provider :price+ 999                                                         | acme books giro post
            """)
    void hostsOfAllCandidatesAreFollowed(String where, String expected) {
        client.node.register(1, offer("acme", 1));
        client.node.register(2, describe(":giro a :payment ; :offers [ :fee 2 ] ."));
        client.node.register(3, describe(":post a :shipping ; :offers [ :fee 2 ] ."));
        client.node.register(4, TestShop.priceList("books", 1));

        assertThat(ports(SimulatedInference.answer(client.follow(selector("{" + where + "}")))))
                .isEmpty();

        assertThat(client.node.askedTags)
                .map(tag -> tag.replaceAll("^[^#]*#|~.*", ""))
                .containsOnly(expected.split(" "));
    }

    @Test
    void newValuesOutlastAnOutageAndARegistryThatForgetsItsHosts() {
        start(30);
        beginOutage();
        assertThat(atLeast(275)).containsExactly(28);
        assertThat(select(AT_LEAST.with("min", 999)))
                .matches(answer ->
                        answer.matches().isEmpty() && answer.freshness().stale());

        IntStream.rangeClosed(1, 30).forEach(client.node::remove);
        client.node.rejection = Optional.empty();
        client.timer.run(Duration.ofSeconds(15));
        assertThat(select(AT_LEAST.with("min", 276)))
                .matches(answer ->
                        ports(answer).equals(List.of(28)) && answer.freshness().stale());

        client.node.withdrawn.add(28);
        client.timer.run(SECOND);
        assertThat(atLeast(277)).containsExactly(29);

        client.timer.run(client.config().kept().refillTime());
        assertThat(select(AT_LEAST.with("min", 1)))
                .matches(answer -> answer.matches().isEmpty() && !answer.degraded());
        assertThat(client.tags.size()).isZero();
    }

    @Test
    void hostLeavesAfterFiveSecondsIfItsNewDescriptionNeverArrives() {
        start(2);
        String[] tags = offer("p1", 5);
        client.node.delayed.add(tags[0]);
        client.node.register(1, tags);

        client.timer.run(Duration.ofSeconds(4));
        assertThat(select(AT_LEAST.with("min", 1)))
                .matches(answer ->
                        ports(answer).equals(List.of(1)) && answer.freshness().stale());
        client.timer.run(Duration.ofSeconds(2));
        assertThat(atLeast(1)).containsExactly(2);
    }

    @Test
    void hostWaitsForASlowReasonerButNotAfterItHasDeregistered() {
        start(2);
        client.runTime = Duration.ofSeconds(25);
        client.node.register(1, offer("p1", 5));
        client.timer.run(Duration.ofSeconds(15));
        assertThat(atLeast(1)).containsExactly(1);

        client.node.remove(1);
        client.timer.run(SECOND);
        assertThat(select(AT_LEAST.with("min", 1)))
                .matches(answer ->
                        ports(answer).equals(List.of(2)) && answer.freshness().stale());
    }

    @Test
    void providerThatIsOnlyRetainedTakesNoPlaceUnderTheLimit() {
        start(3);
        beginOutage();
        client.node.remove(1);
        client.node.rejection = Optional.empty();
        client.timer.run(Duration.ofSeconds(10));

        assertThat(atLeast(1)).containsExactly(1, 2);
    }

    @Test
    void rollbackNeverLeavesAQueryForTheNewestVersionEmpty() {
        SparqlSelector newest =
                selector("{ ?provider :release ?own FILTER NOT EXISTS { [] :release ?other FILTER (?other > ?own) } }");
        client.node.register(2, describe(":acme a :payment ; :release 2 ."));
        var live = client.follow(newest);

        client.node.register(1, describe(":acme a :payment ; :release 1 ."));
        client.node.remove(2);

        client.throughout(
                SECOND,
                () -> assertThat(List.of(select(newest), SimulatedInference.answer(live)))
                        .noneMatch(answer -> answer.matches().isEmpty()));
        assertThat(ports(select(newest))).containsExactly(1);
    }

    @Test
    void changedDescriptionCostsOneRunAndThenNoReadOfRecords() {
        start(2);
        client.node.register(1, offer("p1", 25));
        client.timer.run(SECOND);
        int reads = client.node.recordReads;
        client.timer.run(Duration.ofSeconds(10));

        assertThat(atLeast(21)).containsExactly(1);
        assertThat(List.of(client.runsStarted, client.node.recordReads)).containsExactly(2, reads);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void queryForTheLowestFeeNeverFindsAProviderWithoutItsHost(boolean isDescribed) {
        IntFunction<String[]> tags = fee -> isDescribed
                ? describe(":acme a :payment ; :fee " + fee + " .")
                : new String[] {fact(":acme a :payment"), fact(":acme :fee " + fee)};
        SparqlSelector lowest =
                selector("{ ?provider :fee ?lowest { SELECT (MIN(?fee) AS ?lowest) { [] :fee ?fee } } }");
        client.node.register(1, tags.apply(1));
        var live = client.follow(lowest);
        Random random = new Random(1);
        client.node.tagDelays = () -> Duration.ofMillis(random.nextInt(300));

        for (int change = 0; change < 10; change++) {
            client.node.register(1, tags.apply(random.nextInt(100)));
            client.throughout(
                    Duration.ofMillis(400),
                    () -> assertThat(List.of(select(lowest), SimulatedInference.answer(live)))
                            .allMatch(answer -> ports(answer).equals(List.of(1))));
        }
    }

    @Test
    void beyondTheLimitOnlyTheMostRecentlyUsedHostsAreKnownInAnOutage() {
        int providers = StatePublisher.CANDIDATES_MAX + 100;
        start(providers);
        assertThat(client.node.askedTags).hasSizeLessThan(50);
        for (int port = providers; port > 0; port -= 16) {
            List<Integer> selected = new ArrayList<>();
            client.startWatch(
                            AT_LEAST.with("min", 10 * port),
                            Duration.ZERO,
                            update -> selected.addAll(ports(update.answer())))
                    .close();
            assertThat(selected).containsExactly(port);
        }

        beginOutage();

        assertThat(atLeast(4_995)).containsExactly(500);
        long beganNanos = client.timer.getAsLong();
        assertThat(client.await(client.selectOnce(AT_LEAST.with("min", 10 * providers))))
                .isEmpty();
        assertThat(Duration.ofNanos(client.timer.getAsLong() - beganNanos)).isLessThan(Duration.ofMillis(100));
    }
}
