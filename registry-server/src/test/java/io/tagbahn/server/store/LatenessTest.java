// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.OperatorOverride;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Drives a store with one lease of 30 s in virtual time. */
class LatenessTest {

    private static final Instance CARDS = Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:80"));

    private RegistrationStore store = store(SelfPreservationConfig.DEFAULT);
    private long millis;

    private static RegistrationStore store(SelfPreservationConfig preservation) {
        return new RegistrationStore(
                NodeConfig.defaults().limits().store(), NodeConfig.defaults().lease(), preservation);
    }

    private static Change.RecordCopy copy(Instance instance) {
        return new Change.RecordCopy(instance, List.of("cards"), 1, 30_000, 30_000, OperatorOverride.NONE, 1);
    }

    private Now now() {
        return new Now(Duration.ofMillis(millis).toNanos(), 1_700_000_000_000L + millis);
    }

    private void runTo(int second) {
        for (; millis < second * 1_000L; millis += 100) {
            store.listening().tick(now().nanos(), true);
            store.tick(now());
        }
    }

    private void waited(int seconds) {
        store.listening().lateness().waited(Duration.ofSeconds(seconds).toNanos(), now().nanos());
    }

    private boolean isHeld(Change.RecordCopy copy) {
        store.apply(copy, now());
        runTo(29);
        waited(20);
        runTo(42);
        return store.contains(CARDS.id());
    }

    @Test
    void restoredLeaseIsHeld() {
        assertThat(isHeld(copy(CARDS).withRestored(true))).isTrue();
    }

    @Test
    void importedCopyIsNotHeld() {
        assertThat(isHeld(copy(CARDS.withMetadata(Map.of(ImportMetadata.SOURCE, "eu")))))
                .isFalse();
    }

    @Test
    void nothingIsHeldWithoutSelfPreservation() {
        store = store(SelfPreservationConfig.off());
        assertThat(isHeld(copy(CARDS))).isFalse();
    }

    @Test
    void briefEpisodeDoesNotCutALongOneShort() {
        assertThat(isHeld(copy(CARDS))).isTrue();
        waited(1);
        runTo(48);
        assertThat(store.contains(CARDS.id())).isTrue();

        runTo(50);
        assertThat(store.contains(CARDS.id())).isFalse();
    }

    @Test
    void waitThatEndsAfterTheLapseStopsAnExpiryInProgress() {
        store.ownAll(true);
        store.apply(copy(CARDS), now());
        runTo(31);
        waited(20);

        assertThat(store.snapshot(CARDS.id(), now()).orElseThrow().leftMillis()).isPositive();
        assertThat(store.expire(new LeaseRef(CARDS.id(), 1), now().nanos(), now()))
                .isEmpty();
    }

    @Test
    void longPauseOfTheProcessIsNoLateness() {
        runTo(1);
        millis += 20_000;
        waited(20);
        assertThat(store.listening().lateness().takeAnnouncement()).isEmpty();

        runTo(30);
        waited(2);
        assertThat(store.listening().lateness().takeAnnouncement()).contains(Duration.ofSeconds(2));
        assertThat(store.listening().lateness().takeAnnouncement()).isEmpty();
    }
}
