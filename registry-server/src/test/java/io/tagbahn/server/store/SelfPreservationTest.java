// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.replication.ExpectedCopies;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Drives a store in virtual time. Leases last 3 s, and each instance sends a heartbeat at its own time each second. */
class SelfPreservationTest {

    private static final int TICK_MILLIS = 100;
    private static final int TICKS_PER_HEARTBEAT = 10;
    private static final int LEASE_MILLIS = 3_000;

    private RegistrationStore store = store(Map.of());
    private long millis;
    private int registered;
    private IntPredicate beating = instance -> true;
    private boolean everPaused;
    private Map<String, String> metadata = Map.of();

    private static RegistrationStore store(Map<String, String> settings) {
        NodeConfig config = NodeConfig.parse(settings);
        return new RegistrationStore(
                config.limits().store(), config.lease(), config.lease().selfPreservation());
    }

    private Now now() {
        return new Now(Duration.ofMillis(millis).toNanos(), 1_700_000_000_000L + millis);
    }

    private static LeaseRef lease(int i) {
        return new LeaseRef(new InstanceId("i" + i), 1);
    }

    private void register(int count, long leaseMillis) {
        for (int i = 0; i < count; i++) {
            Instance instance = Instance.of(new ServiceName("s" + registered), HostPort.parse("10.0.0.1:80"))
                    .withId(lease(registered++).instanceId())
                    .withMetadata(metadata);
            store.register(
                    RegisterCommand.of(new RegisterRequest(
                            instance,
                            List.of(),
                            Optional.of(Duration.ofMillis(leaseMillis)),
                            RegisterMode.REPLACE,
                            OptionalLong.of(1))),
                    now());
        }
    }

    private void run(long forMillis) {
        for (long end = millis + forMillis; millis < end; ) {
            millis += TICK_MILLIS;
            for (int i = (int) (millis / TICK_MILLIS % TICKS_PER_HEARTBEAT); i < registered; i += TICKS_PER_HEARTBEAT) {
                if (beating.test(i)) {
                    store.heartbeat(List.of(lease(i)), now());
                }
            }
            Expiry expiry;
            do {
                expiry = store.tick(now());
                // The other homes, if any, have no time left either.
                expiry.ending().forEach(lapsed -> store.expire(new LeaseRef(lapsed.id(), 1), now().nanos(), now()));
            } while (expiry.more());
            everPaused |= !store.expiryPauses().isEmpty();
        }
    }

    /** Starts instances and, once they have run for a while, silences the first ones. */
    private void silence(int silent, int of) {
        register(of, LEASE_MILLIS);
        run(LEASE_MILLIS);
        beating = instance -> instance >= silent;
    }

    @ParameterizedTest(name = "{0} of {1}")
    @CsvSource({"20, 20", "31, 31", "60, 200", "1000, 5000"})
    void lossBelowTheThresholdsExpiresOnTime(int silent, int of) {
        silence(silent, of);
        run(LEASE_MILLIS);

        assertThat(store.instanceCount()).isEqualTo(of - silent);
        assertThat(everPaused).isFalse();
    }

    @Test
    void importedCopiesExpireOnTimeAndStartNoPause() {
        metadata = Map.of(ImportMetadata.SOURCE, "eu");
        silence(200, 200);
        run(LEASE_MILLIS);

        assertThat(store.instanceCount()).isZero();
        assertThat(everPaused).isFalse();
    }

    @Test
    void importedCopiesDoNotHideAMassLoss() {
        register(40, LEASE_MILLIS);
        metadata = Map.of(ImportMetadata.SOURCE, "eu");
        silence(40, 400);
        run(2 * LEASE_MILLIS);

        assertThat(store.instanceCount()).isEqualTo(440);
    }

    @ParameterizedTest(name = "{0} of {1}")
    @CsvSource({"32, 32", "61, 200", "2000, 5000"})
    void massLossExpiresNothingForTwoMoreLeases(int silent, int of) {
        silence(silent, of);
        run(8_000); // the first lease lapses 2.1 s from now, and the last 3 s from now

        assertThat(store.instanceCount()).isEqualTo(of);
        assertThat(store.expiryPauses().values()).extracting(ExpiryPause::limit).containsExactly(Duration.ofSeconds(6));
        run(TICK_MILLIS);
        assertThat(store.instanceCount()).isEqualTo(of - silent);
        assertThat(store.expiryPauses()).isEmpty();
    }

    @Test
    void pauseEndsAtOnceWhenAllHeartbeatsAreBack() {
        silence(100, 100);
        run(4_000);
        beating = instance -> true;
        run(1_000);

        assertThat(store.instanceCount()).isEqualTo(100);
        assertThat(store.expiryPauses()).isEmpty();
    }

    @Test
    void pauseEndsOneHeartbeatIntervalAfterMostAreBack() {
        silence(100, 100);
        run(4_000);
        beating = instance -> instance >= 10;
        run(1_500);
        assertThat(store.instanceCount()).isEqualTo(100);

        run(500);
        assertThat(store.instanceCount()).isEqualTo(90);
        assertThat(store.expiryPauses()).isEmpty();
    }

    /** Clients back off and reconnect one after another, so a fleet can take several heartbeat intervals to return. */
    @ParameterizedTest
    @ValueSource(ints = {40, 200, 5_000})
    void pauseContinuesWhileHeartbeatsKeepReturning(int fleet) {
        silence(fleet, fleet);
        run(3_000);
        long healedMillis = millis;
        beating = instance -> millis - healedMillis >= 4_000L * instance / fleet;
        run(5_000);

        assertThat(store.instanceCount()).isEqualTo(fleet);
        assertThat(store.expiryPauses()).isEmpty();
    }

    @Test
    void returningHeartbeatsDoNotExtendThePauseBeyondItsLimit() {
        silence(40, 40);
        run(3_000);
        for (int i = 0; i < 25; i++) {
            int last = i;
            beating = instance -> instance <= last;
            store.heartbeat(List.of(lease(last)), now());
            run(200);
        }
        assertThat(store.instanceCount()).isEqualTo(40);

        run(TICK_MILLIS);
        assertThat(store.expiryPauses()).isEmpty();
    }

    @Test
    void pauseContinuesIfTheLossGrowsAgain() {
        silence(40, 100);
        run(2_000);
        beating = instance -> instance >= 40 && instance < 60; // 40 more will be silent from 1.1 s later
        run(800);
        for (int i = 0; i < 30; i++) {
            store.heartbeat(List.of(lease(i)), now());
        }
        run(3_000);

        assertThat(store.instanceCount()).isEqualTo(100);
    }

    @Test
    void oneReturningInstanceDoesNotEndThePause() {
        silence(100, 100);
        run(4_000);
        beating = instance -> instance == 0;
        run(3_000);

        assertThat(store.instanceCount()).isEqualTo(100);
    }

    @Test
    void secondOutageIsProtectedToo() {
        silence(100, 100);
        run(7_000);
        beating = instance -> true;
        run(1_000);
        beating = instance -> false;
        run(7_000);

        assertThat(store.instanceCount()).isEqualTo(100);
    }

    @Test
    void shortLeaseIsRetainedOnlyForItsOwnHold() {
        beating = instance -> false;
        register(100, 30_000);
        run(30_000);
        register(1, 1_000);
        run(2_900);
        assertThat(store.instanceCount()).isEqualTo(101);

        run(TICK_MILLIS);
        assertThat(store.instanceCount()).isEqualTo(100);
        assertThat(store.expiryPauses()).isNotEmpty();
    }

    @Test
    void pauseOfTheProcessDoesNotCountTowardsTheHold() {
        silence(100, 100);
        millis += 60_000;
        beating = instance -> true;
        run(2_000);

        assertThat(store.instanceCount()).isEqualTo(100);
    }

    private void churn(int everyMillis, int forMillis) {
        for (int elapsed = 0; elapsed < forMillis; elapsed += everyMillis) {
            register(everyMillis / 20, LEASE_MILLIS);
            run(everyMillis);
        }
    }

    @ParameterizedTest(name = "every {0} ms")
    @ValueSource(ints = {100, 500, 1_000})
    void steadyChurnStartsNoPause(int everyMillis) {
        beating = instance -> false;
        churn(everyMillis, 20_000);

        assertThat(everPaused).isFalse();
    }

    @Test
    void churnDoesNotProlongAPause() {
        silence(1_000, 1_000);
        beating = instance -> false;
        churn(100, 9_000);
        assertThat(everPaused).isTrue();

        everPaused = false;
        churn(100, 10_000);
        assertThat(everPaused).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void interruptionOfTheNodeStartsAPauseOnlyIfNoHeartbeatsFollow(boolean heartbeatsFollow) {
        silence(100, 100);
        store.listening().tick(now().nanos(), true);
        millis += 60_000;
        beating = instance -> heartbeatsFollow;

        for (int tick = 0; tick < 50; tick++) {
            store.listening().tick(now().nanos(), true);
            run(TICK_MILLIS);
        }

        assertThat(store.instanceCount()).isEqualTo(100);
        assertThat(everPaused).isNotEqualTo(heartbeatsFollow);
    }

    /** A home in self-preservation reports a second as left, and the other homes accept that. */
    @Test
    void extensionsFromOtherHomesDoNotProlongTheHold() {
        store.ownAll(true);
        silence(100, 100);
        run(3_000);
        while (millis < 11_000) {
            for (int i = 0; i < registered; i++) {
                store.prolong(lease(i), 1_000, now());
                store.apply(
                        ExpectedCopies.record(
                                store.snapshot(lease(i).instanceId(), now()).orElseThrow()),
                        now());
            }
            run(500);
        }
        run(1_000 + RegistrationStore.RECHECK_INTERVAL.toMillis());

        assertThat(store.instanceCount()).isZero();
        assertThat(store.expiryPauses()).isEmpty();
    }

    @Test
    void selfPreservationCanBeTurnedOff() {
        store = store(Map.of("lease.self-preservation", "false"));
        silence(100, 100);
        run(LEASE_MILLIS);

        assertThat(store.instanceCount()).isZero();
        assertThat(everPaused).isFalse();
    }

    @Test
    void thresholdsAndHoldAreConfigurable() {
        store = store(Map.of(
                "lease.self-preservation-percent", "10",
                "lease.self-preservation-min", "5",
                "lease.self-preservation-hold", "1"));
        silence(5, 40);
        run(5_000);
        assertThat(store.instanceCount()).isEqualTo(40);

        run(1_000);
        assertThat(store.instanceCount()).isEqualTo(35);
    }
}
