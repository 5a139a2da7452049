// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.history.Answer.Mark;
import io.tagbahn.history.Violation.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReadModelTest {

    private static final Duration LEASE = Duration.ofSeconds(60);
    private static final Duration DELAY = Duration.ofSeconds(2);
    private static final Query PAYMENTS = Query.of("payment");
    private static final Query STABLE = PAYMENTS.without("canary");
    private static final Taxonomy FIRST =
            new Taxonomy(Map.of("card", "payment", "visa", "card", "wallet", "payment", "beta", "canary"));
    private static final Taxonomy WITHOUT_CARDS = new Taxonomy(Map.of("wallet", "payment", "beta", "canary"));

    private long nowNanos;
    private final History history = new History(() -> ++nowNanos);

    ReadModelTest() {
        history.putTaxonomy("n0", FIRST).acknowledged();
    }

    private void pass(int seconds) {
        nowNanos += Duration.ofSeconds(seconds).toNanos();
    }

    private Write register(String instance, String... entries) {
        return history.register("n0", instance, Set.of(entries), LEASE);
    }

    private static Answer answer(Mark mark, String... instances) {
        return Answer.of(List.of(instances), mark);
    }

    private void read(Query query, String... found) {
        history.read("n1").answered(Map.of(query, answer(Mark.NONE, found)));
    }

    private List<Kind> violations() {
        return history.check().violations().stream().map(Violation::kind).toList();
    }

    @Test
    void conceptFindsWhatTheCurrentTaxonomyPlacesUnderIt() {
        register("a", "visa").acknowledged();
        read(PAYMENTS, "a");
        Write change = history.putTaxonomy("n0", WITHOUT_CARDS);
        read(PAYMENTS);
        read(PAYMENTS, "a");
        change.acknowledged();
        read(PAYMENTS);
        assertThat(violations()).isEmpty();

        read(PAYMENTS, "a");
        history.putTaxonomy("n0", FIRST).acknowledged();
        read(PAYMENTS);
        assertThat(violations()).containsExactly(Kind.RESURRECTED, Kind.MISSING);
    }

    @Test
    void excludedInstanceMustBeAbsentEvenWhileItRegisters() {
        register("a", "card", "beta");
        read(STABLE);
        read(PAYMENTS, "a");
        assertThat(violations()).isEmpty();
        assertThat(history.check().excluded()).isOne();

        read(STABLE, "a");
        assertThat(violations()).containsExactly(Kind.EXCLUSION_IGNORED);
    }

    @Test
    void incompleteResultMayBeOldButHoldsNoInstanceThatWasAlwaysExcluded() {
        register("a", "card").acknowledged();
        register("a", "card", "beta").acknowledged();
        register("b", "card", "beta").acknowledged();
        history.read("n1").answered(Map.of(STABLE, answer(Mark.INCOMPLETE, "a")));
        assertThat(violations()).isEmpty();

        history.read("n1").answered(Map.of(STABLE, answer(Mark.INCOMPLETE, "b")));
        assertThat(violations()).containsExactly(Kind.EXCLUSION_IGNORED);
    }

    @Test
    void termsMustMatchInOneVersionOfARecord() {
        register("a", "card").acknowledged();
        register("a", "beta");
        read(Query.of("payment", "canary"), "a");
        assertThat(violations()).containsExactly(Kind.RESURRECTED);
    }

    @Test
    void registrationInProgressHidesAnInstanceOnlyIfItChangesTheMatchingTag() {
        register("a", "card").acknowledged();
        register("a", "wallet");
        read(PAYMENTS);
        assertThat(violations()).isEmpty();

        register("b", "card").acknowledged();
        register("b", "card", "wallet");
        read(STABLE);
        assertThat(violations()).containsExactly(Kind.MISSING);
    }

    @Test
    void fallbackAnswersIfTheOwnInstancesAreExcluded() {
        String own = History.inNamespace("preview", "a");
        register(own, History.inNamespace("preview", "card"), History.inNamespace("preview", "beta"))
                .acknowledged();
        register("b", "card").acknowledged();
        List<String> chain = List.of("preview", History.DEFAULT_NAMESPACE);
        read(STABLE.in(chain), "b");
        read(PAYMENTS.in(chain), own);
        assertThat(violations()).isEmpty();

        read(PAYMENTS.in(chain), own, "b");
        read(PAYMENTS.in(chain), "b");
        assertThat(violations()).containsExactly(Kind.RESURRECTED, Kind.MISSING);
    }

    @Test
    void totalCountsTheInstancesBeyondTheLimit() {
        List.of("a", "b", "c").forEach(id -> register(id, "card").acknowledged());
        history.read("n1").answered(Map.of(PAYMENTS, new Answer(Set.of("a"), 3, Mark.NONE)));
        assertThat(violations()).isEmpty();

        history.read("n1").answered(Map.of(PAYMENTS, new Answer(Set.of("a"), 2, Mark.NONE)));
        history.read("n1").answered(Map.of(PAYMENTS, new Answer(Set.of("a"), 4, Mark.NONE)));
        assertThat(violations()).containsExactly(Kind.WRONG_TOTAL);
        assertThat(history.check().violationCount()).isEqualTo(2);
    }

    @Test
    void watchMustCatchUpWithinItsDelay() {
        register("a", "card").acknowledged();
        pass(1);
        Watch watch = history.watch(PAYMENTS, DELAY);
        watch.delivered("n1", Answer.NONE);
        assertThat(violations()).isEmpty();

        pass(2);
        watch.compare(answer(Mark.NONE, "a"));
        assertThat(violations()).containsExactly(Kind.MISSING);
    }

    @Test
    void watchMustConvergeOnTheMarkUnlessItFails() {
        register("a", "card").acknowledged();
        Answer paused = answer(Mark.EXPIRY_PAUSED, "a");
        Watch watch = history.watch(PAYMENTS, DELAY);
        watch.delivered("n1", answer(Mark.NONE, "a"));
        watch.compare(paused);
        watch.failed();
        pass(3);
        watch.responded();
        watch.compare(paused);
        assertThat(violations()).isEmpty();

        pass(3);
        watch.compare(paused);
        assertThat(violations()).containsExactly(Kind.WATCH_DIVERGED);
    }

    @Test
    void lostServiceStaysLostUntilItIsRetired() {
        register("a", "job").acknowledged();
        pass(61);
        history.read("n1").listedServices("job", List.of("job"), List.of("job"));
        Write retirement = history.deregister("n0", "a");
        history.read("n1").listedServices("job", List.of(), List.of());
        retirement.acknowledged();
        assertThat(violations()).isEmpty();

        history.read("n1").listedServices("job", List.of("job"), List.of("job"));
        assertThat(violations()).containsExactly(Kind.FALSELY_LOST);
    }

    @Test
    void lossMustBeNeitherInventedNorForgotten() {
        register("a", "job").acknowledged();
        history.read("n1").listedServices("job", List.of("job"), List.of("job"));
        pass(61);
        history.read("n1").listedServices("job", List.of("job"), List.of("job"));
        history.read("n1").listedServices("job", List.of(), List.of());
        assertThat(violations()).containsExactly(Kind.FALSELY_LOST, Kind.LOSS_FORGOTTEN);
    }
}
