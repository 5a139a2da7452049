// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import static io.tagbahn.client.TestShop.describe;
import static io.tagbahn.client.TestShop.fact;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.selector;
import static io.tagbahn.client.internal.inference.copy.SimulatedInference.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.SimulatedClient;
import io.tagbahn.client.TestShop;
import io.tagbahn.client.internal.inference.copy.LiveQuery;
import io.tagbahn.client.internal.inference.copy.SimulatedInference;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a provider's other versions and the other copies of its parts are hidden from it, and only hosts that are up are its rivals. */
final class RivalsTest {

    private static final Duration SETTLED = Duration.ofSeconds(2);
    private static final SparqlSelector CHEAPEST_ALLOWED = selector("""
            { ?provider a :payment ; :offers ?offer . ?offer :fee ?fee
              FILTER NOT EXISTS { ?provider :status :suspended }
              FILTER NOT EXISTS { ?offer :status :suspended } } ORDER BY ?fee LIMIT 1""");

    /** How a host registers its statements. The subject of the first is its provider. */
    enum Form {
        DESCRIPTION,
        PLAIN_TAGS;

        String[] tags(String... statements) {
            return this == DESCRIPTION
                    ? describe(
                            String.join(" . ", statements) + " .",
                            statements[0].substring(0, statements[0].indexOf(' ')))
                    : Stream.of(statements).map(TestShop::fact).toArray(String[]::new);
        }

        String[] payment(String provider, String offer, int fee) {
            return tags(
                    provider + " a :payment",
                    provider + " :status :active",
                    provider + " :offers " + offer,
                    offer + " :status :active",
                    offer + " :fee " + fee);
        }
    }

    private final SimulatedInference inference = new SimulatedInference(Reasoning.rdfs());
    private final Map<Integer, String[]> registered = new HashMap<>();

    private void register(int port, String... tags) {
        registered.put(port, tags);
        inference.node.withdrawn.remove(port);
        inference.node.register("service" + port, port, tags);
    }

    private void drain(int port) {
        inference.node.withdrawn.add(port);
        inference.node.register(
                SimulatedClient.instance("service" + port, port).withStatus(InstanceStatus.DRAINING),
                Objects.requireNonNull(registered.get(port)));
    }

    /** Returns the ports on which a copy and an index agree. */
    private List<Integer> selected(SparqlSelector selector) {
        var live = inference.follow(selector);
        inference.timer.run(SETTLED);
        List<Integer> ports = ports(answer(live));
        assertThat(ports(inference.await(inference.newIndex().answer(selector))))
                .as("the index")
                .isEqualTo(ports);
        return ports;
    }

    static Stream<Arguments> pairsOfForms() {
        return Stream.of(Form.values()).flatMap(one -> Stream.of(Form.values()).map(other -> Arguments.of(one, other)));
    }

    @ParameterizedTest
    @MethodSource("pairsOfForms")
    void complianceServiceSuspendsAProviderOrItsOffer(Form ofProviders, Form ofCompliance) {
        register(1, ofProviders.payment(":acme", ":acme-offer", 1));
        register(2, ofProviders.payment(":giro", ":giro-offer", 2));
        assertThat(selected(CHEAPEST_ALLOWED)).containsExactly(1);

        register(3, ofCompliance.tags(":audit a :auditor", ":audit :monitors :acme", ":acme :status :suspended"));
        assertThat(selected(CHEAPEST_ALLOWED)).containsExactly(2);

        register(3, ofCompliance.tags(":audit a :auditor"));
        assertThat(selected(CHEAPEST_ALLOWED)).containsExactly(1);

        register(3, ofCompliance.tags(":audit a :auditor", ":acme-offer :status :suspended"));
        assertThat(selected(CHEAPEST_ALLOWED)).containsExactly(2);
    }

    @Test
    void suspensionHoldsForEachVersionWhileTheComplianceServiceIsDrained() {
        SparqlSelector allowed = selector("{ ?provider a :payment FILTER NOT EXISTS { ?provider :suspended 1 } }");
        register(1, TestShop.offer("acme", 1));
        register(2, TestShop.offer("giro", 2));
        register(3, fact(":acme :suspended 1"));
        var live = inference.follow(allowed);

        drain(3);
        inference.throughout(SETTLED, () -> assertThat(ports(answer(live))).containsExactly(2));
        register(4, TestShop.offer("acme", 3));
        inference.throughout(SETTLED, () -> assertThat(ports(answer(live))).containsExactly(2));
    }

    @Test
    void suspensionHoldsInAQueryAboutVersions() {
        register(1, TestShop.offer("acme", 1));
        register(2, TestShop.offer("giro", 2));
        register(3, fact(":acme :suspended 1"));

        assertThat(selected(selector("{ ?provider <http://www.w3.org/ns/prov#specializationOf> []"
                        + " FILTER NOT EXISTS { ?provider :suspended 1 } }")))
                .containsExactly(2);
    }

    @ParameterizedTest
    @MethodSource("pairsOfForms")
    void versionLendsNothingBesideAComplianceService(Form old, Form next) {
        register(1, old.payment(":acme", ":offer", 1));
        register(2, next.payment(":acme", ":offer", 9));
        register(3, fact(":acme :auditedBy :audit"), fact(":offer :auditedBy :audit"));

        assertThat(selected(selector("{ ?provider :auditedBy [] ; :offers [ :auditedBy [] ; :fee 1 ] }")))
                .containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {":acme", ":giro"})
    void newHostLendsNothingWhileItsOtherTagsAreOnTheirWay(String provider) {
        register(1, Form.DESCRIPTION.payment(":acme", ":offer", 9));
        register(2, Form.DESCRIPTION.payment(":giro", ":offer", 8));
        var live = inference.follow(selector("{ ?provider :offers/:fee 1 }"));
        String[] next = Form.DESCRIPTION.payment(provider, ":offer", 1);
        Stream.of(next).filter(tag -> tag.contains("~d")).forEach(inference.node.delayed::add);

        inference.node.register(provider.equals(":acme") ? "service1" : "service2", 3, next);

        inference.throughout(SETTLED, () -> assertThat(ports(answer(live))).isEmpty());
    }

    static Stream<Arguments> comparisons() {
        return Stream.of(
                        "?provider :offers/:fee ?fee { SELECT (MIN(?any) AS ?fee) { [] :offers/:fee ?any } }",
                        "?provider :offers/:fee ?fee { SELECT (MIN(?any) AS ?fee) { [] :fee ?any } }",
                        "?provider :offers/:fee ?fee FILTER NOT EXISTS { [] :offers [ :fee ?less ] FILTER (?less < ?fee) }",
                        "{ SELECT ?provider { ?provider :offers/:fee ?fee } ORDER BY ?fee LIMIT 1 }")
                .flatMap(where -> Stream.of(Form.values()).map(form -> Arguments.of("{ " + where + " }", form)));
    }

    @ParameterizedTest
    @MethodSource("comparisons")
    void drainedProviderIsNoRival(String where, Form form) {
        register(1, form.payment(":acme", ":acme-offer", 1));
        register(2, form.payment(":giro", ":giro-offer", 2));
        register(3, form.payment(":post", ":post-offer", 3));
        AtomicReference<LiveQuery.Update> calls = inference.watch(selector(where));

        drain(1);
        inference.throughout(
                SETTLED,
                () -> assertThat(ports(Objects.requireNonNull(calls.get()).answer()))
                        .isIn(List.of(1), List.of(2)));
        assertThat(selected(selector(where))).containsExactly(2);

        register(1, form.payment(":acme", ":acme-offer", 1));
        assertThat(selected(selector(where))).containsExactly(1);
    }

    @ParameterizedTest
    @MethodSource("comparisons")
    void drainedVersionIsNoRival(String where, Form form) {
        register(1, form.payment(":acme", ":acme-offer", 1));
        register(2, form.payment(":giro", ":giro-offer", 2));
        register(3, form.payment(":acme", ":acme-offer", 3));
        assertThat(selected(selector(where))).containsExactly(1);

        drain(1);

        assertThat(selected(selector(where))).containsExactly(2);
    }

    @ParameterizedTest
    @MethodSource("comparisons")
    void rivalKeepsItsOwnCopyOfAnOffer(String where, Form form) {
        register(1, form.payment(":acme", ":offer", 9));
        register(2, form.payment(":giro", ":offer", 1));
        register(3, form.payment(":post", ":offer", 5));

        assertThat(selected(selector(where))).containsExactly(2);
    }

    @ParameterizedTest
    @EnumSource
    void copyOfAProviderThatIsNoRivalDoesNotLowerTheMinimum(Form form) {
        register(1, form.payment(":acme", ":offer", 9));
        register(2, form.payment(":giro", ":offer", 5));
        register(3, form.tags(":post a :refund", ":post :offers :offer", ":offer :fee 1"));

        assertThat(selected(selector("{ ?provider a :payment ; :offers/:fee ?fee"
                        + " { SELECT (MIN(?any) AS ?fee) { [] a :payment ; :offers/:fee ?any } } }")))
                .containsExactly(2);
    }

    @Test
    void providersThatMentionEachOtherKeepTheirFacts() {
        register(1, describe(":kiosk a :device ; :title 'k' ; :in :hall . :hall a :room .", ":kiosk"));
        register(2, describe(":hall a :room ; :title 'h' ; :contains :kiosk . :kiosk a :thing .", ":hall"));

        assertThat(selected(selector("{ [ a :room ] :contains ?provider }"))).containsExactly(1);
        assertThat(selected(selector("{ ?provider :contains [ a :device ; :title 'k' ] }")))
                .containsExactly(2);
    }

    @Test
    void diagnosticDoesNotBlameAHostThatIsUp() {
        register(1, describe(":acme a :payment ; :fee 1 ; :days 9 ."));
        register(2, describe(":acme a :payment ; :fee 9 ; :days 1 ."));
        register(3, fact(":acme :auditedBy :audit"));

        assertThat(answer(inference.follow(selector("{ ?provider :fee 1 ; :days 1 ; :auditedBy [] }")))
                        .diagnostics())
                .singleElement()
                .asString()
                .contains("several versions");
    }

    @Test
    void agreeingVersionsCountTheirOffersOnce() {
        for (int build = 1; build <= 2; build++) {
            register(build, describe(":acme a :payment ; :build %s ; :offers [ :fee 1 ] .".formatted(build)));
        }
        SparqlSelector once = selector("{ ?provider :offers ?offer } GROUP BY ?provider HAVING (COUNT(?offer) = 1)");
        assertThat(selected(once)).containsExactly(1, 2);

        drain(1);

        assertThat(selected(selector("{ { SELECT ?provider { ?provider :offers/:fee ?fee } ORDER BY ?fee LIMIT 1 } }")))
                .containsExactly(2);
    }

    @Test
    void answerSaysIfTheLimitLeavesAnyPlainStatementsUnchecked() {
        register(1, fact(":acme a :payment"));
        register(2, fact(":acme a :payment"), fact(":acme :express 1"));
        register(
                3,
                IntStream.range(0, 2_501)
                        .boxed()
                        .flatMap(i -> Stream.of(fact(":p" + i + " a :refund"), fact(":p" + i + " :express 1")))
                        .toArray(String[]::new));

        assertThat(answer(inference.follow(selector("{ ?provider a :payment ; :express 1 }")))
                        .diagnostics())
                .anyMatch(text -> text.contains("more than 5000"));
    }

    static Stream<Arguments> thirdParties() {
        return Stream.of(
                        "FILTER NOT EXISTS { [] :country ?country ; :bannedBy [] }",
                        "MINUS { [] a :ban ; :country ?country }",
                        "FILTER NOT EXISTS { [] a :ban ; :country ?banned FILTER (?banned = ?country) }",
                        "FILTER NOT EXISTS { :audit :bans [ :country ?banned ] FILTER (?banned = ?country) }",
                        "{ SELECT (MIN(?any) AS ?least) { [] a :ban ; :fee ?any } } FILTER (?fee > ?least)")
                .flatMap(condition -> Stream.of(Form.values()).map(form -> Arguments.of(condition, form)));
    }

    @ParameterizedTest
    @MethodSource("thirdParties")
    void drainedServiceThatSharesAPropertyWithProvidersIsNoRival(String condition, Form form) {
        register(1, form.tags(":acme a :payment", ":acme :country :IR", ":acme :fee 1"));
        register(2, form.tags(":giro a :payment", ":giro :country :DE", ":giro :fee 2"));
        register(
                3,
                form.tags(
                        ":audit a :auditor",
                        ":audit :bans :iran",
                        ":iran a :ban",
                        ":iran :bannedBy :un",
                        ":iran :country :IR",
                        ":iran :fee 1"));

        drain(3);

        assertThat(selected(selector("{ ?provider a :payment ; :country ?country ; :fee ?fee " + condition + " }")))
                .containsExactly(2);
    }

    @Test
    void drainedProviderOfAWiderClassIsStillARivalThatDropsOut() {
        register(1, TestShop.offer("acme", 1));
        register(2, TestShop.offer("giro", 2));

        drain(1);

        assertThat(selected(selector("{ ?provider a :card ; :offers/:fee ?fee"
                        + " { SELECT (MIN(?any) AS ?fee) { [] a :payment ; :offers/:fee ?any } } }")))
                .containsExactly(2);
    }

    @Test
    void copyLendsNothingOnceItsOnlyLinkIsOneThatNoQueryReads() {
        SparqlSelector cheap = selector("{ ?provider :offers/:fee 1 }");
        register(1, describe(":acme a :payment ; :offers :offer . :offer :fee 9 .", ":acme"));
        register(2, describe(":giro a :payment ; :offers :offer . :offer :fee 1 .", ":giro"));
        assertThat(selected(cheap)).containsExactly(2);

        register(2, describe(":giro a :payment . :offer :offeredBy :giro ; :fee 1 .", ":giro"));

        assertThat(selected(cheap)).isEmpty();
    }
}
