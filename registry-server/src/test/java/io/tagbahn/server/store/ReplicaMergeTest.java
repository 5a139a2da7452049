// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Registrant;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.server.limits.MemoryLimits;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.ApplyOutcome;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.RecordFingerprint;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.replication.ExpectedCopies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Merges copies from other nodes, in any order and with duplicates. */
class ReplicaMergeTest {

    private static final Now NOW = new Now(0, 1_700_000_000_000L);
    private static final InstanceId ID = new InstanceId("i");
    private static final int LEASE = 30_000;

    private final RegistrationStore store = store();

    private static RegistrationStore store() {
        return new RegistrationStore(
                NodeConfig.defaults().limits().store(), NodeConfig.defaults().lease());
    }

    private static Instance instance(int port) {
        return Instance.of(new ServiceName("s"), HostPort.parse("10.0.0.1:" + port))
                .withId(ID);
    }

    private static Change.RecordCopy record(int port, long generation, String... tags) {
        return record(instance(port), generation, tags);
    }

    private static Change.RecordCopy record(Instance instance, long generation, String... tags) {
        Set<String> entries = new TreeSet<>(List.of(tags));
        entries.add("s");
        return new Change.RecordCopy(
                instance, List.copyOf(entries), generation, LEASE, LEASE, OperatorOverride.NONE, 0);
    }

    private static Change.PostedCopy posted(int port, long generation, String... entries) {
        return new Change.PostedCopy(
                instance(port),
                List.copyOf(new TreeSet<>(List.of(entries))),
                generation,
                OperatorOverride.NONE,
                0,
                HealthVerdict.NONE,
                RecordFingerprint.UNKNOWN);
    }

    private ApplyOutcome.Kind apply(Change change) {
        return store.apply(change, NOW).kind();
    }

    private static String state(RegistrationStore of) {
        Optional<InstanceSnapshot> held = of.snapshot(ID, NOW);
        return held.map(is -> is.generation() + " " + is.instance().port() + " " + is.home() + " " + is.entries() + " "
                        + is.posted())
                .orElse("none, gone up to " + of.deregistered(ID, NOW));
    }

    private static RegisterCommand command(RegisterMode mode, String... tags) {
        List<Tag> parsed = new ArrayList<>();
        for (String tag : tags) {
            parsed.add(Tag.parse(tag));
        }
        return RegisterCommand.of(new RegisterRequest(
                instance(1), parsed, Optional.of(Duration.ofMillis(LEASE)), mode, OptionalLong.of(7)));
    }

    private static Change.RecordCopy copy(RegistrationStore of) {
        return ExpectedCopies.record(of.snapshot(ID, NOW).orElseThrow());
    }

    @Test
    void sameReplacementOfOneGenerationWinsEverywhere() {
        Set<List<String>> stood = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            RegistrationStore one = store();
            RegistrationStore other = store();
            one.register(command(RegisterMode.REPLACE, "urn:a" + i, "urn:b"), NOW);
            other.register(command(RegisterMode.REPLACE, "urn:c" + i, "urn:b"), NOW);
            Change ofOne = copy(one);
            Change ofOther = copy(other);
            one.apply(ofOther, NOW);
            other.apply(ofOne, NOW);
            assertThat(state(one)).isEqualTo(state(other));
            assertThat(copy(one)).isIn(ofOne, ofOther);
            stood.add(copy(one).equals(ofOne) ? List.of("one") : List.of("other"));
        }
        assertThat(stood).as("neither is preferred").hasSize(2);
    }

    @Test
    void verdictEndsWithItsAddressEvenIfTheNewRegistrationDidNotKnowIt() {
        Instance checked = instance(1).withCheck(HealthCheck.of(new HealthProbe.Tcp()));
        store.apply(record(checked, 7, "urn:a"), NOW);
        assertThat(store.setVerdict(checked, true, "refused", NOW)).isPresent();
        assertThat(store.snapshot(ID, NOW).orElseThrow().verdict().failing()).isTrue();
        store.apply(record(checked, 8, "urn:a"), NOW);
        assertThat(store.snapshot(ID, NOW).orElseThrow().verdict().failing()).isTrue();
        store.apply(record(instance(2).withCheck(checked.check().orElseThrow()), 9, "urn:a"), NOW);
        assertThat(store.snapshot(ID, NOW).orElseThrow().verdict()).isEqualTo(HealthVerdict.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failureEndsWithItsRegistrationAtAnOwnerThatMissedTheRemoval(boolean uncheckedBetween) {
        Instance checked = instance(1).withCheck(HealthCheck.of(new HealthProbe.Tcp()));
        RegistrationStore owner = store();
        store.register(registration(checked), NOW);
        store.setVerdict(checked, true, "refused", NOW);
        Change failing = posting(store);
        owner.apply(failing, NOW);

        Now later = new Now(1_000_000_000, NOW.epochMillis() + 1_000);
        store.deregister(new LeaseRef(ID, 0), later);
        if (uncheckedBetween) {
            store.register(registration(instance(1)), later);
        }
        store.register(registration(checked), later);
        owner.apply(posting(store), later);
        assertThat(copy(store).verdict().failing()).isFalse();
        assertThat(posting(owner)).isEqualTo(posting(store));

        owner.apply(failing, later);
        assertThat(posting(owner)).as("after a late copy").isEqualTo(posting(store));
    }

    @Test
    void failureClearedByAHomeWithoutTheRecordCanRecurDespiteClockSkew() {
        Instance checked = instance(1).withCheck(HealthCheck.of(new HealthProbe.Tcp()));
        store.register(registration(checked), NOW);
        store.setVerdict(checked, true, "refused", NOW);
        RegistrationStore ahead = store();
        ahead.register(registration(checked), new Now(0, NOW.epochMillis() + 60_000));
        store.apply(copy(ahead), NOW);

        store.setVerdict(checked, true, "refused", NOW);
        ahead.apply(copy(store), NOW);
        assertThat(copy(ahead).verdict().failing()).isTrue();
    }

    @Test
    void copyFromANodeThatDropsHiddenUntilPassHasTheSameHashAndKeepsTheVerdict() {
        HealthCheck check = HealthCheck.of(new HealthProbe.Tcp());
        Instance hidden = instance(1).withCheck(check.withHiddenUntilPass());
        Instance relayed = instance(1).withCheck(check);
        assertThat(ContentHash.of(hidden)).isEqualTo(ContentHash.of(relayed));
        store.register(registration(hidden), NOW);
        store.apply(record(relayed, copy(store).generation() + 1, "urn:a"), NOW);
        assertThat(copy(store).verdict().awaitsFirstProbe()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void processWhoseLeaseExpiredReturnsHiddenUnlessItsCheckHadPassed(boolean hasPassed, boolean expiresElsewhere) {
        store.ownAll(/* hasOtherHomes= */ true);
        Instance hidden =
                instance(1).withCheck(HealthCheck.of(new HealthProbe.Tcp()).withHiddenUntilPass());
        long generation = store.register(registration(hidden).from(Registrant.NEW_PROCESS), NOW)
                .generation();
        if (hasPassed) {
            store.setVerdict(hidden, /* failing= */ false, "", NOW);
        }
        long lateMillis = store.leaseDefault().toMillis() + 1_000;
        Now late = new Now(Duration.ofMillis(lateMillis).toNanos(), 1_700_000_000_000L + lateMillis);
        for (long millis = 0; millis <= lateMillis; millis += 100) {
            store.tick(new Now(Duration.ofMillis(millis).toNanos(), 1_700_000_000_000L + millis));
        }
        if (expiresElsewhere) {
            store.apply(new Change.Removal(ID, generation, true), late);
        } else {
            store.expire(new LeaseRef(ID, generation), late.nanos(), late);
        }
        assertThat(store.contains(ID)).isFalse();

        store.register(registration(hidden).from(Registrant.SAME_PROCESS), late);

        assertThat(store.snapshot(ID, late).orElseThrow().verdict().failing()).isEqualTo(!hasPassed);
    }

    @Test
    void newReasonNeverUndoesAFailureThatAnotherNodeDeclared() {
        Instance checked = instance(1).withCheck(HealthCheck.of(new HealthProbe.Tcp()));
        store.register(registration(checked), NOW);
        HealthVerdict initial = copy(store).verdict();
        RegistrationStore other = store();
        other.apply(copy(store), NOW);
        store.setVerdict(checked, true, "refused", new Now(0, NOW.epochMillis() + 1_000));

        Now later = new Now(0, NOW.epochMillis() + 2_000);
        assertThat(store.explainVerdict(ID, initial, "no route to host", later)).isEmpty();
        assertThat(other.explainVerdict(ID, initial, "no route to host", later)).isPresent();
        store.apply(copy(other), later);
        assertThat(copy(store).verdict().failing()).isTrue();
    }

    private static RegisterCommand registration(Instance instance) {
        return RegisterCommand.of(
                new RegisterRequest(instance, List.of(), Optional.empty(), RegisterMode.REPLACE, OptionalLong.empty()));
    }

    private static Change.PostedCopy posting(RegistrationStore of) {
        InstanceSnapshot held = of.snapshot(ID, NOW).orElseThrow();
        return new Change.PostedCopy(
                held.instance(),
                held.posted(),
                held.generation(),
                held.statusOverride(),
                held.origin(),
                held.verdict(),
                held.fingerprint());
    }

    @Test
    void partsOfTheSameReplacementMerge() {
        RegistrationStore other = store();
        store.register(command(RegisterMode.REPLACE, "urn:a"), NOW);
        other.apply(copy(store), NOW);
        store.register(command(RegisterMode.ADD, "urn:b"), NOW);
        other.register(command(RegisterMode.ADD, "urn:c"), NOW);
        Change ofOne = copy(store);
        store.apply(copy(other), NOW);
        other.apply(ofOne, NOW);
        assertThat(state(store)).isEqualTo(state(other));
        assertThat(copy(store).entries()).containsExactly("s", "urn:a", "urn:b", "urn:c");
    }

    /** A node of a version without health checks forwards the instance without its check. */
    @Test
    void copyWithACheckWinsWithinAGeneration() {
        for (int port = 1; port <= 20; port++) {
            Change.RecordCopy without = record(port, 5, "urn:a");
            Instance checked = instance(port).withCheck(HealthCheck.of(new HealthProbe.Tcp()));
            Change.RecordCopy with =
                    new Change.RecordCopy(checked, without.entries(), 5, LEASE, LEASE, OperatorOverride.NONE, 0);
            RegistrationStore one = store();
            RegistrationStore other = store();
            one.apply(with, NOW);
            one.apply(without, NOW);
            other.apply(without, NOW);
            other.apply(with, NOW);
            assertThat(copy(one)).as("port %d", port).isEqualTo(with);
            assertThat(copy(other)).as("port %d", port).isEqualTo(with);
        }
    }

    /** Ports differ only between generations (one registering caller) or arbitrarily (two callers). */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void orderAndRepetitionOfCopiesDoNotMatter(long seed) {
        Random random = new Random(seed);
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            long generation = 1L + random.nextInt(4);
            int port = seed % 2 == 0 ? (int) generation : 1 + random.nextInt(3);
            changes.add(
                    random.nextInt(8) == 0
                            ? new Change.Removal(ID, generation, false)
                            : record(port, generation, "t" + random.nextInt(5), "t" + random.nextInt(5)));
        }
        RegistrationStore first = store();
        changes.forEach(change -> first.apply(change, NOW));
        for (int order = 0; order < 50; order++) {
            List<Change> shuffled = new ArrayList<>(changes);
            shuffled.addAll(changes.subList(0, 4));
            Collections.shuffle(shuffled, random);
            RegistrationStore other = store();
            shuffled.forEach(change -> other.apply(change, NOW));
            assertThat(state(other)).as("seed %d, %s", seed, shuffled).isEqualTo(state(first));
        }
    }

    @Test
    void partsOfOneGenerationMerge() {
        assertThat(apply(record(1, 5, "a"))).isEqualTo(ApplyOutcome.Kind.TAKEN);
        assertThat(apply(record(1, 5, "b"))).isEqualTo(ApplyOutcome.Kind.TAKEN);

        assertThat(store.snapshot(ID, NOW).orElseThrow().entries()).containsExactly("a", "b", "s");
    }

    @Test
    void postingsAloneAreNoRegistration() {
        assertThat(apply(posted(1, 5, "a"))).isEqualTo(ApplyOutcome.Kind.TAKEN);

        assertThat(store.heartbeat(List.of(new LeaseRef(ID, 5)), NOW).unknown()).hasSize(1);
        assertThat(store.tick(new Now(Long.MAX_VALUE / 2, 0)).expired()).isZero();
        assertThat(store.entryCount()).isEqualTo(1);
    }

    @Test
    void olderPostingsNeverWinOverNewerOnes() {
        apply(posted(1, 5, "a", "b"));

        assertThat(apply(posted(1, 4, "c"))).isEqualTo(ApplyOutcome.Kind.STALE);
        assertThat(apply(posted(1, 6, "b"))).isEqualTo(ApplyOutcome.Kind.TAKEN);
        assertThat(store.snapshot(ID, NOW).orElseThrow().posted()).containsExactly("b");
        assertThat(apply(posted(1, 7))).isEqualTo(ApplyOutcome.Kind.TAKEN);
        assertThat(store.entryCount()).isZero();
        assertThat(apply(posted(1, 6, "b"))).isNotEqualTo(ApplyOutcome.Kind.TAKEN);
    }

    @Test
    void latePostingsAreIgnoredOnceTheNodeKnowsItHasNone() {
        assertThat(apply(posted(1, 7))).isEqualTo(ApplyOutcome.Kind.TAKEN);
        assertThat(apply(posted(1, 6, "b"))).isEqualTo(ApplyOutcome.Kind.STALE);
        assertThat(store.entryCount()).isZero();
        assertThat(apply(posted(1, 7, "b"))).isEqualTo(ApplyOutcome.Kind.TAKEN);
    }

    @Test
    void homeReportsWhichEntriesItsRecordLost() {
        apply(record(1, 5, "a", "b"));

        assertThat(store.apply(record(1, 6, "b", "c"), NOW).removed()).containsExactly("a");
        assertThat(store.apply(record(1, 6, "b", "c"), NOW).removed()).isEmpty();
        assertThat(store.apply(new Change.Removal(ID, 6, false), NOW).removed()).containsExactly("b", "c", "s");
        assertThat(store.apply(new Change.Removal(ID, 6, false), NOW).removed()).isEmpty();
    }

    @Test
    void deregistrationWinsButExpiryYieldsToALiveLease() {
        apply(new Change.Removal(ID, 5, false));
        assertThat(apply(record(1, 5, "a"))).isEqualTo(ApplyOutcome.Kind.GONE);
        assertThat(apply(record(1, 6, "a"))).isEqualTo(ApplyOutcome.Kind.TAKEN);

        assertThat(apply(new Change.Removal(ID, 6, true))).isEqualTo(ApplyOutcome.Kind.STALE);
        assertThat(apply(new Change.Removal(ID, 6, false))).isEqualTo(ApplyOutcome.Kind.TAKEN);
        assertThat(apply(record(1, 6, "a"))).isEqualTo(ApplyOutcome.Kind.GONE);
        apply(new Change.Removal(ID, 7, true));
        assertThat(apply(record(1, 7, "a"))).isEqualTo(ApplyOutcome.Kind.TAKEN);
    }

    @Test
    void newerStatusOverrideWinsFromAnyCopy() {
        OperatorOverride word = new OperatorOverride(InstanceStatus.DRAINING, "why", 7);
        apply(record(1, 5, "a"));
        apply(new Change.PostedCopy(
                instance(1), List.of("a"), 4, word, 0, HealthVerdict.NONE, RecordFingerprint.UNKNOWN));
        assertThat(store.forEachAvailable("a", peer -> assertThat(peer).isNull()))
                .isTrue();

        apply(new Change.RecordCopy(
                instance(1), List.of("a", "s"), 6, LEASE, LEASE, new OperatorOverride(InstanceStatus.UP, "", 8), 0));
        apply(new Change.PostedCopy(
                instance(1), List.of("a"), 6, word, 0, HealthVerdict.NONE, RecordFingerprint.UNKNOWN));
        List<InstanceView> peers = new ArrayList<>();
        store.forEachAvailable("a", peers::add);
        assertThat(peers).hasSize(1);
    }

    @Test
    void onlyOwnedEntriesArePosted() {
        store.own("a"::equals, true);
        apply(record(1, 5, "a", "b"));

        assertThat(store.snapshot(ID, NOW).orElseThrow().entries()).containsExactly("a", "b", "s");
        assertThat(store.snapshot(ID, NOW).orElseThrow().posted()).containsExactly("a");
        store.own("b"::equals, true);
        store.releasePosted(ID, NOW);
        assertThat(store.snapshot(ID, NOW).orElseThrow().posted()).containsExactly("b");
        store.releaseHome(new LeaseRef(ID, 5), NOW);
        assertThat(store.snapshot(ID, NOW).orElseThrow().home()).isFalse();
        assertThat(store.entryCount()).isEqualTo(1);
    }

    @Test
    void leaseIsReportedBeforeExpiryAndExtendedIfStillLive() {
        store.own(entry -> true, true);
        apply(record(1, 5, "a"));
        Now end = new Now(LEASE * 1_000_000L, NOW.epochMillis() + LEASE);

        assertThat(store.tick(end).ending()).hasSize(1);
        store.prolong(new LeaseRef(ID, 5), 10_000, end);
        Now later = new Now(end.nanos() + 9_999_000_000L, 0);
        assertThat(store.tick(later).ending()).isEmpty();
        Now over = new Now(end.nanos() + 10_000_000_000L, 0);
        assertThat(store.tick(over).ending()).hasSize(1);
        Now muchLater = new Now(over.nanos() + Duration.ofHours(1).toNanos(), 0);
        assertThat(store.tick(muchLater).ending()).hasSize(1);
        assertThat(store.expire(new LeaseRef(ID, 5), end.nanos(), muchLater))
                .as("on responses from before it was prolonged")
                .isEmpty();
        assertThat(store.expire(new LeaseRef(ID, 5), over.nanos(), muchLater)).isPresent();
    }

    @Test
    void copiesAboveCapacityAreRejectedAndChangeNothing() {
        RegistrationStore small = new RegistrationStore(
                new StoreLimits(10, 3, 10, 1_000, 10, 10, MemoryLimits.of(1L << 30)),
                NodeConfig.defaults().lease());
        assertThat(small.apply(record(1, 5, "a", "b"), NOW).kind()).isEqualTo(ApplyOutcome.Kind.TAKEN);

        assertThat(small.apply(record(1, 6, "a", "c", "d"), NOW).kind()).isEqualTo(ApplyOutcome.Kind.REFUSED);
        assertThat(small.apply(posted(1, 6, "a", "b", "s", "e"), NOW).kind()).isEqualTo(ApplyOutcome.Kind.REFUSED);
        assertThat(state(small)).startsWith("5 1 true [a, b, s]");
    }

    @Test
    void ownerRemembersTheLastPostingThatAChangeOfTagsRemoves() {
        apply(posted(1, 5, "wallet"));

        apply(posted(1, 6));

        assertThat(store.snapshot(ID, NOW)).isEmpty();
        assertThat(store.formerPostings()
                        .under(Namespace.DEFAULT, List.of("wallet"))
                        .drops())
                .containsOnlyKeys(ID);
    }
}
