// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.history.Violation.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HistoryTest {

    private static final Duration LEASE = Duration.ofSeconds(10);

    private long nowNanos;
    private final History history = new History(() -> ++nowNanos);

    private void pass(int seconds) {
        nowNanos += Duration.ofSeconds(seconds).toNanos();
    }

    private Write register(String... entries) {
        return history.register("n0", "a", Set.of(entries), LEASE);
    }

    private Write registered(String... entries) {
        Write write = register(entries);
        write.acknowledged();
        return write;
    }

    private void read(String... found) {
        history.read("n1").found(Map.of("pay", List.of(found)));
    }

    private List<Kind> violations() {
        return history.check().violations().stream().map(Violation::kind).toList();
    }

    @Test
    void acknowledgedRegistrationMustBeFound() {
        registered("pay");
        read("a");
        history.read("n1").incomplete();
        assertThat(violations()).isEmpty();

        history.event("kill n3");
        read();

        Report report = history.check();
        assertThat(report.mustHold()).isEqualTo(2);
        assertThat(report.incompleteReads()).isEqualTo(1);
        assertThat(report.violations()).singleElement().asString().contains("MISSING", "register a [pay]", "kill n3");
    }

    @Test
    void refusalOrMarkNeedsACauseOfItsKindThatHasNotEnded() {
        history.judgeAvailability();
        history.unavailable("n1");
        history.cause(Cause.Effect.INCOMPLETE_QUERIES).ended(Duration.ofSeconds(2));
        history.readByName("n1 (DNS)").incomplete();
        history.read("n2").incomplete();
        history.read("n2").marked();
        assertThat(violations()).isEmpty();

        history.readByName("n10").incomplete();
        history.read("n3").answered(Map.of(Query.of("pay"), Answer.of(List.of(), Answer.Mark.EXPIRY_PAUSED)));
        pass(3);
        history.cause(Cause.Effect.DEAD_INSTANCES);
        history.read("n4").marked();
        history.read("n5").incomplete();

        assertThat(violations()).containsOnly(Kind.UNAVAILABLE);
        assertThat(history.check().violations()).extracting(Violation::subject).containsExactly("n10", "n3", "n5");
    }

    @Test
    void fallbackAnswersOnlyForAnEmptyNamespaceAndADeletionEmptiesOne() {
        List<String> chain = List.of("preview", "shared");
        for (String namespace : chain) {
            history.register(
                            "n0",
                            History.inNamespace(namespace, "a"),
                            Set.of(History.inNamespace(namespace, "pay")),
                            LEASE)
                    .acknowledged();
        }
        List<String> own = List.of(History.inNamespace("preview", "a"));
        List<String> shared = List.of(History.inNamespace("shared", "a"));
        history.read("n1").answered(Map.of(Query.of("pay").in(chain), Answer.of(own, Answer.Mark.NONE)));
        history.read("n1").answered(Map.of(Query.of("pay").in(chain), Answer.of(shared, Answer.Mark.NONE)));
        assertThat(violations()).containsExactly(Kind.MISSING);

        history.emptyNamespace("n0", "preview").acknowledged();
        history.read("n1").answered(Map.of(Query.of("pay").in(chain), Answer.of(shared, Answer.Mark.NONE)));
        assertThat(history.check().violationCount()).isOne();
        history.read("n1").answered(Map.of(Query.of("pay").in(chain), Answer.of(own, Answer.Mark.NONE)));
        assertThat(violations()).containsExactly(Kind.MISSING, Kind.RESURRECTED);
    }

    @Test
    void restoredInstanceThatWasDeregisteredNeedsAMark() {
        registered("pay");
        history.deregister("n0", "a").acknowledged();
        Map<Query, Answer> marked = Map.of(Query.of("pay"), Answer.of(List.of("a"), Answer.Mark.EXPIRY_PAUSED));
        history.restoration().ended(LEASE);
        history.read("n1").answered(marked);
        assertThat(violations()).isEmpty();

        read("a");
        assertThat(violations()).containsExactly(Kind.RESURRECTED);
    }

    @Test
    void markExcusesADeregisteredInstanceOnlyDuringARestoration() {
        registered("pay");
        history.deregister("n0", "a").acknowledged();
        history.restoration().ended(LEASE);
        pass(11);

        history.read("n1").answered(Map.of(Query.of("pay"), Answer.of(List.of("a"), Answer.Mark.EXPIRY_PAUSED)));

        assertThat(violations()).containsExactly(Kind.RESURRECTED);
    }

    @Test
    void persistentRegistrationOutlastsEveryLeaseAndARestart() {
        history.registerPersistent("n0", "a", Set.of("pay")).acknowledged();
        history.registrationsLost(LEASE);
        pass(3_600);
        read("a");
        assertThat(violations()).isEmpty();

        read();

        assertThat(violations()).containsExactly(Kind.MISSING);
    }

    @Test
    void failedCheckHidesAnInstanceFromLookupsButNotFromAnExport() {
        history.registerPersistent("n0", "a", Set.of("pay")).acknowledged();
        history.checkResult("n0", "a", false).acknowledged();
        read();
        history.read("n1").exported("pay", List.of("a"));
        assertThat(violations()).isEmpty();

        read("a");
        history.read("n1").exported("pay", List.of());

        assertThat(violations()).containsExactly(Kind.FAILED_CHECK_IGNORED, Kind.MISSING);
    }

    @Test
    void tokenIsValidFromItsCreationUntilItsRevocation() {
        history.createToken("n0", "t").acknowledged();
        history.read("n1").authenticated("t", false);
        Write revocation = history.revokeToken("n0", "t");
        history.read("n1").authenticated("t", true);
        revocation.acknowledged();
        history.read("n1").authenticated("t", false);
        assertThat(violations()).containsExactly(Kind.TOKEN_REJECTED);

        history.read("n1").authenticated("t", true);

        assertThat(violations()).containsExactly(Kind.TOKEN_REJECTED, Kind.TOKEN_ACCEPTED);
    }

    @Test
    void readThatOverlapsAWriteMaySeeEitherState() {
        Write write = register("pay");
        Read early = history.read("n1");
        read("a");
        write.acknowledged();
        early.found(Map.of("pay", List.of()));

        Write removal = history.deregister("n0", "a");
        read();
        read("a");
        removal.acknowledged();

        assertThat(violations()).isEmpty();
    }

    @Test
    void instanceMustBeFoundWhileItIsRegisteredAgainWithTheSameEntry() {
        registered("pay");
        register("pay", "eu");
        read();
        assertThat(violations()).containsExactly(Kind.MISSING);
    }

    @Test
    void deregisteredInstanceMustNotReturn() {
        registered("pay");
        history.deregister("n0", "a").acknowledged();
        register("pay").rejected();
        read("a");
        assertThat(violations()).containsExactly(Kind.RESURRECTED);
    }

    @Test
    void removedEntryAndUnknownInstanceMustNotAppear() {
        registered("pay");
        registered("blog");
        read("a", "b");
        assertThat(violations()).containsExactly(Kind.RESURRECTED, Kind.RESURRECTED);
    }

    @Test
    void writeWithUnknownOutcomeMayTakeEffectAtAnyLaterTime() {
        register("pay");
        history.deregister("n0", "a").acknowledged();
        read();
        read("a");
        assertThat(violations()).isEmpty();
        assertThat(history.check().unknownWrites()).isEqualTo(1);
    }

    @Test
    void onlyTimelyHeartbeatsExtendTheLease() {
        Write write = registered("pay");
        pass(8);
        write.heartbeat().run();
        pass(8);
        read();
        Runnable late = write.heartbeat();
        pass(3);
        late.run();
        read();
        assertThat(history.check().violationCount()).isEqualTo(1);
    }

    @Test
    void lastOverrideHoldsAcrossRegistrations() {
        registered("pay");
        history.override("n0", "a", true).acknowledged();
        history.deregister("n0", "a").acknowledged();
        registered("pay");
        read();
        read("a");
        history.override("n0", "a", false).acknowledged();
        read("a");
        read();
        assertThat(violations()).containsExactly(Kind.OVERRIDE_IGNORED, Kind.OVERRIDE_RETURNED);
        assertThat(history.check().violationCount()).isEqualTo(2);
    }

    @Test
    void partitionDelaysOnlyTheWritesThatOverlapIt() {
        history.register("n0", "before", Set.of("pay"), LEASE).acknowledged();
        Partition partition = history.partition("n0 from n1");
        registered("pay");
        read();
        partition.healed(Duration.ofSeconds(2));
        pass(1);
        read("before");
        assertThat(history.check().violations()).extracting(Violation::subject).containsExactly("before");

        pass(2);
        read("before");
        assertThat(history.check().violations()).extracting(Violation::subject).containsExactly("before", "a");
    }

    @Test
    void stallDelaysTheWritesThatOverlapIt() {
        registered("pay");
        pass(1);
        read();
        history.stall(Duration.ofSeconds(2), Duration.ofSeconds(1));
        assertThat(violations()).isEmpty();

        pass(2);
        read();
        assertThat(violations()).containsExactly(Kind.MISSING);
    }

    @Test
    void heartbeatsDuringAStallCount() {
        Write write = registered("pay");
        pass(8);
        write.heartbeat().run();
        pass(4);
        read();
        history.stall(Duration.ofSeconds(6), Duration.ZERO);
        assertThat(violations()).containsExactly(Kind.MISSING);
    }

    @Test
    void heartbeatsDuringAPartitionCountOnlyAfterIt() {
        Write write = registered("pay");
        Partition partition = history.partition("n0 from n1");
        pass(8);
        write.heartbeat().run();
        pass(4);
        read();
        partition.healed(Duration.ZERO);
        assertThat(violations()).isEmpty();

        read();
        assertThat(violations()).containsExactly(Kind.MISSING);
    }

    @Test
    void lossOfAllNodesEndsRegistrationsButNotOverrides() {
        registered("pay");
        history.registrationsLost(Duration.ofSeconds(1));
        read();
        history.override("n0", "a", true).acknowledged();
        history.registrationsLost(Duration.ofSeconds(1));
        pass(2);
        registered("pay");
        read("a");
        assertThat(violations()).containsExactly(Kind.OVERRIDE_IGNORED);
    }

    @Test
    void listingMustHoldTheEntriesWithItsPrefix() {
        registered("pay", "payroll", "blog");
        history.read("n1").listed("pay", List.of("pay"));
        assertThat(history.check().violations()).extracting(Violation::query).containsExactly("payroll");
    }

    @Test
    void listingMustLackTheEntriesOfDeregisteredInstances() {
        registered("pay");
        history.deregister("n0", "a").acknowledged();
        history.read("n1").listed("", List.of("pay"));
        assertThat(violations()).containsExactly(Kind.RESURRECTED);
    }
}
