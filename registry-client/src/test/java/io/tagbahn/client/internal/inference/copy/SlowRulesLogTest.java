// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import static io.tagbahn.client.TestShop.FAST_PAYMENT;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.TestShop;
import io.tagbahn.client.internal.inference.mirror.ReasonerRuns;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log explains runs that fall behind, in virtual time. */
class SlowRulesLogTest {

    private final Logger logger = Logger.getLogger(ReasonerRuns.class.getName());

    @AfterEach
    void stopListening() {
        logger.setFilter(null);
    }

    @ParameterizedTest
    @CsvSource({"?other, 2000, 1", "?other, 100, 0", "?p, 2000, 0"})
    void ruleIsNamedOnceIfItIsNotLocalAndItsRunsAreLate(String subject, int runMillis, int lines) {
        List<String> logged = new CopyOnWriteArrayList<>();
        logger.setFilter(line -> logged.add(line.getMessage()));
        SimulatedInference client = new SimulatedInference(TestShop.rules(
                "[rival: (?p :fee ?fee) (" + subject + " :fee ?max) le(?fee, ?max) -> (?p rdf:type :fast-payment)]"));
        var fast = client.follow(FAST_PAYMENT);
        client.runTime = Duration.ofMillis(runMillis);

        for (int port = 1; port <= 3; port++) {
            Description description = Description.read("acme.ttl", utf8("<> a :payment ; :fee " + port + " ."));
            client.node.register(
                    port, description.tags().stream().map(Tag::spelling).toArray(String[]::new));
            client.timer.run(Duration.ofSeconds(10));
        }

        assertThat(ports(SimulatedInference.answer(fast))).containsExactlyInAnyOrder(1, 2, 3);
        assertThat(logged)
                .hasSize(lines)
                .allMatch(line -> line.contains("the rule rival concludes about ?p from facts about ?other"));
    }
}
