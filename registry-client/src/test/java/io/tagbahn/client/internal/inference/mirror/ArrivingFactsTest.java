// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import static io.tagbahn.client.TestShop.FAST_PAYMENT;
import static io.tagbahn.client.TestShop.fact;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.provider;
import static io.tagbahn.client.TestShop.utf8;
import static io.tagbahn.client.internal.inference.copy.SimulatedInference.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.TestShop;
import io.tagbahn.client.internal.inference.copy.SimulatedInference;
import io.tagbahn.client.internal.inference.index.RegistryIndex;
import io.tagbahn.model.Match;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The facts of a host reach a copy one by one, in virtual time. */
class ArrivingFactsTest {

    private final SimulatedInference client = new SimulatedInference(Reasoning.rules(
            "fast.rules",
            utf8("[(?p :settlementDays ?days) le(?days, 2) noValue(?p :suspended) -> (?p rdf:type :fast-payment)]")));

    private static String[] described(String facts) {
        return Description.read("acme.ttl", utf8(":acme a :payment ; " + facts + " .")).tags().stream()
                .map(Tag::spelling)
                .toArray(String[]::new);
    }

    @Test
    void changingAFactThatNoRuleReadsStartsNoRun() {
        client.node.register(1, provider("acme", 1));
        var fast = client.follow(FAST_PAYMENT);
        client.runTime = Duration.ofSeconds(2);

        for (int load = 0; load < 3; load++) {
            client.node.register(2, fact(":acme :load " + load));
            client.throughout(
                    Duration.ofSeconds(1),
                    () -> assertThat(answer(fast).degraded()).isFalse());
        }

        assertThat(client.runsStarted).isEqualTo(1);
    }

    @Test
    void hostThatARuleExcludesIsNotSelectedWhicheverTagComesLast() {
        var fast = client.follow(FAST_PAYMENT);
        String[] tags = described(":settlementDays 1 ; :suspended true");
        Runnable check = () -> assertThat(ports(answer(fast))).isEmpty();

        for (String last : tags) {
            client.node.delayed.add(last);
            client.node.register(1, tags);
            client.throughout(Duration.ofSeconds(1), check);
            assertThat(answer(fast).diagnostics()).anyMatch(text -> text.contains("description"));
            client.node.delayed.clear();
            client.throughout(Duration.ofSeconds(1), check);
        }
    }

    @Test
    void hostStaysSelectedWhileSlowRunsReadItsNewDescriptionInParts() {
        client.node.register(1, described(":settlementDays 1"));
        var fast = client.follow(FAST_PAYMENT);
        Runnable check = () -> assertThat(ports(answer(fast))).containsExactly(1);
        client.runTime = Duration.ofSeconds(1);
        client.node.register(2, provider("giro", 5));
        client.timer.run(Duration.ofMillis(700));

        String[] tags = described(":settlementDays 2");
        client.runTime = Duration.ofSeconds(3);
        client.node.delayed.add(tags[0]);
        client.node.register(1, tags);
        client.throughout(Duration.ofSeconds(1), check);
        client.node.delayed.clear();
        client.throughout(Duration.ofSeconds(20), check);

        assertThat(answer(fast).degraded()).isFalse();
    }

    @Test
    void onlyADescriptionThatStaysIncompleteIsLogged() {
        List<String> logged = new ArrayList<>();
        FactWarnings warnings = new FactWarnings(client.polling(), logged::add);

        for (List<String> incomplete : List.of(List.of("arriving", "hidden"), List.of("hidden"), List.of("hidden"))) {
            warnings.update(new TagReasoner.Conclusions(
                    TermClosure.empty(),
                    PersistentMap.empty(),
                    List.of(),
                    incomplete,
                    List.of("divisor 0"),
                    Optional.empty()));
            client.timer.run(FactWarnings.INCOMPLETE_DELAY.minusSeconds(1));
        }

        assertThat(logged).containsExactly("divisor 0", "hidden");
    }

    @Test
    void explanationMarksAFactUntilTheHostRegistersItToo() {
        String fact = fact(":acme :settlementDays 1");
        client.node.register(1, fact(":acme a :payment"));
        client.node.register(2, fact);
        var fast = client.follow(FAST_PAYMENT.explained());
        RegistryIndex index = client.newIndex();
        Consumer<String> assertExplainedBy =
                step -> assertThat(List.of(answer(fast), client.await(index.answer(FAST_PAYMENT.explained()))))
                        .allSatisfy(answer -> assertThat(answer.matches().get(0).explanation())
                                .contains(step));
        assertExplainedBy.accept(fact + Match.FOREIGN_TAG);

        client.node.register(1, provider("acme", 1));
        client.timer.run(Duration.ofSeconds(1));

        assertExplainedBy.accept(fact + Match.TAG);
    }

    @Test
    void explanationOfADescriptionMarksOnlyTheSharedFactsOfOtherHosts() {
        SimulatedInference viaBank = new SimulatedInference(
                TestShop.rules("[(?p :via ?bank) (?bank :in :EU) -> (?p rdf:type :fast-payment)]"));
        viaBank.node.register(1, described(":via :bank"));
        viaBank.node.register(2, fact(":bank :in :EU"), fact(":acme :via :bank"));

        assertThat(answer(viaBank.follow(FAST_PAYMENT.explained()))
                        .matches()
                        .get(0)
                        .explanation())
                .contains(fact(":acme :via :bank") + Match.TAG, fact(":bank :in :EU") + Match.FOREIGN_TAG);
    }
}
