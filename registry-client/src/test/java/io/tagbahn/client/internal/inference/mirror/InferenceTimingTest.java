// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import static io.tagbahn.client.TestShop.FAST_PAYMENT;
import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.client.TestShop.fact;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.provider;
import static io.tagbahn.client.TestShop.rules;
import static io.tagbahn.client.internal.inference.copy.SimulatedInference.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.TestShop;
import io.tagbahn.client.TokenSource;
import io.tagbahn.client.internal.inference.copy.SimulatedInference;
import io.tagbahn.client.internal.inference.index.RegistryIndex;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.ReasoningLimits;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Changes that reach an index or a copy at an awkward moment, in virtual time. */
class InferenceTimingTest {

    private final SimulatedInference client = new SimulatedInference(rules(""));

    @Test
    void anotherTokenReadsTheCatalogFromTheStart() {
        client.node.register(1, provider("acme", 1));
        client.node.register(2, provider("giro", 1));
        client.token = TokenSource.of("acme");
        var fast = client.follow(FAST_PAYMENT);
        assertThat(ports(answer(fast))).containsExactly(1);

        client.token = TokenSource.of("shop");
        client.timer.run(Duration.ofSeconds(1));

        assertThat(ports(answer(fast))).containsExactly(1, 2);
    }

    @Test
    void factsThatKeepChangingOccupyTheReasonerForAQuarterOfTheTime() {
        client.runTime = Duration.ofSeconds(1);
        client.follow(FAST_PAYMENT);

        for (int second = 0; second < 40; second++) {
            client.node.register(1, provider("acme", second));
            client.timer.run(Duration.ofSeconds(1));
        }

        assertThat(client.runsStarted).isBetween(10, 13);
    }

    @Test
    void runThatWaitedForACoreDoesNotDelayTheNextProvider() {
        var fast = client.follow(FAST_PAYMENT);
        client.runStall = Duration.ofSeconds(4);
        client.node.register(1, provider("acme", 1));
        client.timer.run(Duration.ofSeconds(5));

        client.runStall = Duration.ZERO;
        client.node.register(2, provider("giro", 1));
        client.timer.run(Duration.ofSeconds(1));

        assertThat(ports(answer(fast))).containsExactly(1, 2);
    }

    @Test
    void runThatReachedItsTimeLimitIsRepeatedAfterAPause() {
        SimulatedInference limited = new SimulatedInference(
                rules(TestShop.ENDLESS_RULE).withLimits(ReasoningLimits.DEFAULT.withTime(Duration.ofMillis(1))));
        limited.node.register(1, fact(":slow :text " + TestShop.ENDLESS_TEXT));
        limited.follow(FAST_PAYMENT);
        assertThat(limited.tags.reasoningFailure().map(InvalidArgument::field)).contains(ReasoningLimits.TIME);

        limited.timer.run(OntologyMirror.REASONING_RETRY.minusSeconds(1));
        assertThat(limited.runsStarted).isEqualTo(1);
        limited.timer.run(Duration.ofSeconds(2));
        assertThat(limited.runsStarted).isEqualTo(2);
    }

    @Test
    void tagsThatChangeDuringARunAreAppliedToItsConclusions() {
        client.node.register(1, NS + "obsolete");
        var fast = client.follow(FAST_PAYMENT);
        client.runTime = Duration.ofSeconds(1);
        client.node.register(2, fact(":acme :settlementDays 1"));
        client.timer.runUntil(Duration.ofSeconds(1), () -> client.runsStarted == 2);

        client.node.register(1, NS + "acme");
        client.timer.run(Duration.ofSeconds(2));

        assertThat(ports(answer(fast))).containsExactly(1);
        assertThat(client.tags.size()).isEqualTo(2);
    }

    @Test
    void indexKeepsAHostWhoseNewTagHasNotReachedTheCatalog() {
        client.node.register(1, provider("acme", 1));
        RegistryIndex index = client.newIndex();
        assertThat(ports(client.await(index.answer(FAST_PAYMENT)))).containsExactly(1);

        swapForADelayedTag();
        SemanticAnswer answer = client.await(index.answer(FAST_PAYMENT));

        assertThat(ports(answer)).containsExactly(1);
        assertThat(answer.degraded()).isFalse();
    }

    @Test
    void copyKeepsAHostWhoseNewTagHasNotReachedTheCatalog() {
        client.node.register(1, provider("acme", 1));
        var fast = client.follow(FAST_PAYMENT);

        swapForADelayedTag();
        client.throughout(
                Duration.ofSeconds(1), () -> assertThat(ports(answer(fast))).containsExactly(1));

        client.node.remove(1);
        client.timer.run(Duration.ofSeconds(1));
        assertThat(ports(answer(fast))).isEmpty();
    }

    @Test
    void copyKeepsAHostWhoseRecordIsMissingFromAnIncompleteResponse() {
        client.node.register(1, provider("acme", 1));
        var fast = client.follow(FAST_PAYMENT);

        client.node.lacksRecords = true;
        client.node.register(1, provider("acme-next", 1));

        client.throughout(
                Duration.ofSeconds(1), () -> assertThat(ports(answer(fast))).containsExactly(1));
    }

    @Test
    void gracePeriodAfterAnOutageKeepsLostHostsButNotRejectedOnes() {
        client.node.register(1, provider("lost", 1));
        client.node.register(2, provider("changed", 1));
        client.node.register(3, NS + "audited");
        client.node.register(4, fact(":audited :settlementDays 1"));
        var fast = client.follow(FAST_PAYMENT);
        client.node.rejection = Optional.of(new Unreachable("the node is down"));
        client.timer.runUntil(
                Duration.ofMinutes(2), () -> answer(fast).freshness().stale());

        client.node.remove(1);
        client.node.register(2, provider("changed-next", 5));
        client.node.remove(4);
        client.node.rejection = Optional.empty();
        client.timer.run(Duration.ofSeconds(10));

        assertThat(ports(answer(fast))).containsExactly(1, 3);
    }

    @Test
    void confinedStateRefusesUseOutsideItsOwnerThread() {
        assertThatThrownBy(client.tags::applyOntologies)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("outside its owner thread");
    }

    private void swapForADelayedTag() {
        String tag = Tag.parse(NS + "fast-payment").spelling();
        client.node.delayed.add(tag);
        client.node.register(1, tag);
    }
}
