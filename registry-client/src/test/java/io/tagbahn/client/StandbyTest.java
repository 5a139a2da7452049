// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.SimulatedClient.failure;
import static io.tagbahn.client.SimulatedClient.instance;
import static io.tagbahn.client.SimulatedClient.tags;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Instance;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.StaleGeneration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A registration with {@code lease.standby} that another process has superseded. */
class StandbyTest {

    private static final Instance BOOKS = instance("books", 8080);
    private static final Duration HEARTBEAT = InMemoryRegistry.HEARTBEAT;
    private static final Duration FEW_CALLS = Duration.ofMillis(100);

    private final SimulatedClient client = new SimulatedClient(
            RegistryClientConfig.defaults().withLease(LeaseConfig.defaults().withStandby(true)), 1, 11);
    private final List<String> events = new ArrayList<>();
    private Registration registration;
    private LeaseRef successor;

    @BeforeEach
    void supersede() {
        registration = Registration.keep(client.keeper, BOOKS, tags("own"), new RegistrationListener() {
            @Override
            public void onStandby(Registration waiting) {
                events.add("standby");
            }

            @Override
            public void onReregistered(Registration restored) {
                events.add("reregistered");
            }
        });
        client.timer.run(FEW_CALLS);
        registerSuccessor(client.registry.generation(BOOKS.id()) + 1000);
    }

    private void registerSuccessor(long generation) {
        successor = new LeaseRef(BOOKS.id(), generation);
        client.registry.register(new RegisterRequest(
                BOOKS, tags("other"), Optional.empty(), RegisterMode.REPLACE, OptionalLong.of(generation)));
    }

    private void successorKeepsItsLease(int intervals) {
        for (int i = 0; i < intervals; i++) {
            client.timer.run(HEARTBEAT);
            client.registry.heartbeat(List.of(successor));
            assertThat(client.registry.generation(BOOKS.id())).isEqualTo(successor.generation());
        }
    }

    @Test
    void leavesALiveSuccessorAloneAndReturnsWithinAnIntervalOfItsStop() {
        successorKeepsItsLease(20);
        assertThat(registration.state()).isEqualTo(RegistrationState.STANDBY);
        client.registry.deregister(successor);
        client.timer.run(HEARTBEAT.plus(FEW_CALLS));
        assertThat(client.registry.tags(BOOKS.id())).containsExactly("own");
        assertThat(registration.state()).isEqualTo(RegistrationState.REGISTERED);
        assertThat(events).containsExactly("standby", "reregistered");
        client.timer.run(InMemoryRegistry.LEASE.multipliedBy(3));
        assertThat(client.registry.generation(BOOKS.id())).isEqualTo(successor.generation() + 1);
    }

    @Test
    void returnsOnceTheSuccessorsLeaseHasExpired() {
        successorKeepsItsLease(2);
        client.timer.run(InMemoryRegistry.LEASE.plus(HEARTBEAT).plus(FEW_CALLS));
        assertThat(client.registry.tags(BOOKS.id())).containsExactly("own");
    }

    @Test
    void returnsAfterASuccessorThatCameAndWentBetweenTwoHeartbeats() {
        client.registry.deregister(successor);
        client.timer.run(HEARTBEAT.multipliedBy(2));
        assertThat(client.registry.tags(BOOKS.id())).containsExactly("own");
    }

    @Test
    void yieldsToAnotherStandbyThatWasFaster() {
        successorKeepsItsLease(2);
        client.registry.deregister(successor);
        int heartbeats = client.registry.heartbeats;
        while (client.registry.heartbeats == heartbeats) {
            client.timer.run(Duration.ofNanos(100_000));
        }
        registerSuccessor(successor.generation() + 1);
        successorKeepsItsLease(5);
        assertThat(events).containsExactly("standby");
    }

    @Test
    void keepsAnUpdateForItsReturn() {
        successorKeepsItsLease(2);
        CompletableFuture<LeaseGrant> update = client.keeper.updateTags(registration.lease(), tags("updated"));
        successorKeepsItsLease(2);
        assertThat(failure(update)).isInstanceOf(StaleGeneration.class);
        client.registry.deregister(successor);
        client.timer.run(HEARTBEAT.plus(FEW_CALLS));
        assertThat(client.registry.tags(BOOKS.id())).containsExactly("updated");
    }

    @Test
    void closingLeavesTheSuccessorAloneAndEndsTheWait() {
        successorKeepsItsLease(2);
        CompletableFuture<Void> closed = client.keeper.deregister(registration.lease(), Duration.ofSeconds(1));
        successorKeepsItsLease(1);
        assertThat(closed).isCompleted();
        client.registry.deregister(successor);
        client.timer.run(HEARTBEAT.multipliedBy(3));
        assertThat(client.registry.holds(BOOKS.id())).isFalse();
    }
}
