// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Criticality;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.net.LoopTimes;
import io.tagbahn.net.UnsentResponses;
import io.tagbahn.rpc.AdmissionHook;
import io.tagbahn.rpc.EncodedResponse;
import io.tagbahn.rpc.RpcCall;
import io.tagbahn.server.admission.AdmissionDecision;
import io.tagbahn.server.admission.AdmissionMode;
import io.tagbahn.server.admission.AdmissionTerms;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.CallerKind;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.Registry;
import io.tagbahn.wire.WireErrors;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.thrift.TSerializable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AdmissionControllerTest {

    private static final long SEED = 11;
    private static final long MILLI = Duration.ofMillis(1).toNanos();

    private long nowNanos = 1;
    private boolean othersHaveRoom;
    private boolean hasQuota = true;
    private final List<String> asked = new ArrayList<>();
    private final AdmissionController front = front(AdmissionMode.ENFORCE);
    private final AdmissionHook.PerLoop door =
            new ThriftAdmission(front, UnsentResponses.unlimited()).forLoop(new LoopTimes(() -> nowNanos));

    private AdmissionController front(AdmissionMode mode) {
        return new AdmissionController(
                new AdmissionTerms(mode, Duration.ofMillis(10), Duration.ofMillis(200), Duration.ofSeconds(2), 100),
                () -> othersHaveRoom,
                (context, caller) -> asked.add(caller) && hasQuota,
                () -> nowNanos,
                () -> new SplittableRandom(SEED));
    }

    /** Overloads a method for a while, on a loop that is never idle. */
    private void overload(AdmissionHook.PerLoop on, String method) {
        for (int i = 0; i < 5_000; i++) {
            nowNanos += MILLI / 10;
            boolean begun = on.reject(method, 50 * MILLI, nowNanos).isEmpty();
            nowNanos += begun ? MILLI : 0;
        }
    }

    /** Serves calls back to back for 3 s, so that a call that arrived meanwhile has waited in a queue. */
    private void keepBusy(AdmissionHook.PerLoop on) {
        for (int i = 0; i < 3_000; i++) {
            nowNanos += MILLI;
            assertThat(on.reject("tagDiscover", 0, nowNanos)).isEmpty();
        }
    }

    private static Overloaded error(Optional<? extends TSerializable> refusal) {
        TSerializable answer = ((EncodedResponse) refusal.orElseThrow()).result();
        if (answer instanceof Discovery.heartbeat_result result) {
            return (Overloaded) WireErrors.error(result).orElseThrow();
        }
        if (answer instanceof Discovery.watch_result result) {
            return (Overloaded) WireErrors.error(result).orElseThrow();
        }
        return (Overloaded)
                WireErrors.error((Discovery.tagDiscover_result) answer).orElseThrow();
    }

    private RpcCall call() {
        return new RpcCall(new InetSocketAddress(1), nowNanos, Optional.empty(), 1);
    }

    @Test
    void delayedCallIsShedWithItsMethodsDeclaredError() {
        keepBusy(door);
        assertThat(door.reject("tagDiscover", 199 * MILLI, nowNanos)).isEmpty();
        assertThat(error(door.reject("tagDiscover", 201 * MILLI, nowNanos)).signal())
                .isEqualTo(Signal.RETRY_AFTER);
        assertThat(door.reject("watch", 99 * MILLI, nowNanos)).isEmpty();
        assertThat(error(door.reject("watch", 101 * MILLI, nowNanos))).isNotNull();
        assertThat(door.reject("heartbeat", 1_999 * MILLI, nowNanos)).isEmpty();
        assertThat(error(door.reject("heartbeat", 2_001 * MILLI, nowNanos))).isNotNull();
        assertThat(front.counts().counted(AdmissionDecision.LATE, Criticality.SHEDDABLE))
                .isEqualTo(1);
        assertThat(front.counts().counted(AdmissionDecision.LATE, Criticality.NORMAL))
                .isEqualTo(1);
        assertThat(front.counts().counted(AdmissionDecision.LATE, Criticality.CRITICAL))
                .isEqualTo(1);
        assertThat(front.counts().counted(AdmissionDecision.ADMITTED, Criticality.CRITICAL))
                .isEqualTo(1);
    }

    /** Offers watches that have arrived together and take a millisecond each. Returns how many are admitted. */
    private int openWatches(int count) {
        long arrivedNanos = nowNanos;
        int admitted = 0;
        for (int i = 0; i < count; i++) {
            if (door.reject("watch", nowNanos - arrivedNanos, nowNanos).isEmpty()) {
                admitted++;
                nowNanos += MILLI;
            }
        }
        return admitted;
    }

    @Test
    void idleNodeAdmitsEachBurstOfWatches() {
        for (int burst = 0; burst < 3; burst++) {
            assertThat(openWatches(500)).isEqualTo(500);
            nowNanos += 1_000 * MILLI;
        }
        assertThat(front.counts().counted(AdmissionDecision.ADMITTED, Criticality.SHEDDABLE))
                .isEqualTo(1_500);
    }

    @Test
    void watchesOfAReturningFleetAreShedBeforeAHeartbeatIsLate() {
        long arrivedNanos = nowNanos;
        assertThat(openWatches(50_000)).isBetween(1_000, 1_200);
        assertThat(door.reject("heartbeat", nowNanos - arrivedNanos, nowNanos)).isEmpty();
        assertThat(openWatches(50_000)).as("their retries are no new burst").isLessThan(200);
    }

    @Test
    void nodeThatShedsLookupsAdmitsNoBurstOfWatches() {
        overload(door, "tagDiscover");
        assertThat(openWatches(500)).isLessThan(200);
    }

    @Test
    void callersAreRedirectedIfOtherNodesHaveCapacityAndOtherwiseWait() {
        keepBusy(door);
        othersHaveRoom = true;
        Overloaded elsewhere = error(door.reject("tagDiscover", 300 * MILLI, nowNanos));
        assertThat(elsewhere.signal()).isEqualTo(Signal.TRY_ELSEWHERE);
        assertThat(elsewhere.retryAfter()).isEmpty();
        othersHaveRoom = false;
        Overloaded later = error(door.reject("tagDiscover", 300 * MILLI, nowNanos));
        assertThat(later.signal()).isEqualTo(Signal.RETRY_AFTER);
        assertThat(later.retryAfter()).contains(Duration.ofMillis(100));
    }

    @Test
    void retryAfterGrowsWithTheOverload() {
        overload(door, "tagDiscover");
        Overloaded later = error(door.reject("tagDiscover", 300 * MILLI, nowNanos));
        assertThat(later.retryAfter().orElseThrow()).isBetween(Duration.ofMillis(500), Duration.ofSeconds(5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "memberAddress"})
    void statusIsNeverShed(String method) {
        overload(door, "tagDiscover");
        assertThat(door.reject(method, 100_000 * MILLI, nowNanos)).isEmpty();
    }

    @Test
    void everyOtherMethodMayBeShed() {
        for (Class<?> service : new Class<?>[] {Discovery.Iface.class, Registry.Iface.class}) {
            for (var method : service.getMethods()) {
                boolean always = method.getName().equals("status");
                assertThat(OverloadResponses.of(method.getName()).isPresent())
                        .as(method.getName())
                        .isEqualTo(!always);
            }
        }
    }

    @Test
    void observeModeAdmitsEverythingAndCountsWouldBeRejections() {
        AdmissionController observing = front(AdmissionMode.OBSERVE);
        AdmissionHook.PerLoop looking =
                new ThriftAdmission(observing, UnsentResponses.unlimited()).forLoop(new LoopTimes(() -> nowNanos));
        keepBusy(looking);
        assertThat(looking.reject("tagDiscover", 300 * MILLI, nowNanos)).isEmpty();
        assertThat(observing.counts().counted(AdmissionDecision.LATE, Criticality.NORMAL))
                .isEqualTo(1);
        AdmissionController off = front(AdmissionMode.OFF);
        assertThat(new ThriftAdmission(off, UnsentResponses.unlimited())
                        .forLoop(new LoopTimes(() -> nowNanos))
                        .reject("tagDiscover", 300 * MILLI, nowNanos))
                .isEmpty();
        assertThat(off.counts().all().values()).allMatch(count -> count == 0);
    }

    @Test
    void registrationsThatOverloadTheNodeCostNoHeartbeat() {
        int registrationsShed = 0;
        for (int i = 0; i < 5_000; i++) {
            nowNanos += MILLI;
            registrationsShed +=
                    door.reject("advertise", 1_500 * MILLI, nowNanos).isPresent() ? 1 : 0;
            assertThat(door.reject("heartbeat", 1_500 * MILLI, nowNanos)).isEmpty();
        }
        assertThat(registrationsShed).isGreaterThan(1_000);
    }

    @Test
    void waitingHeartbeatsAreBoundedByTheConfiguredMaximum() {
        for (int i = 0; i < 100; i++) {
            assertThat(door.reject("heartbeat", 0, nowNanos)).isEmpty();
            door.onWait("heartbeat");
        }
        assertThat(door.reject("heartbeat", 0, nowNanos)).isPresent();
    }

    @Test
    void concurrencyLimitBoundsCallsWaitingForOtherNodes() {
        for (int i = 0; i < 100; i++) {
            assertThat(door.reject("tagDiscover", 0, nowNanos)).isEmpty();
            door.onWait("tagDiscover");
        }
        assertThat(door.reject("tagDiscover", 0, nowNanos)).isPresent();
        assertThat(door.reject("heartbeat", 0, nowNanos)).isEmpty();
        assertThat(front.counts().counted(AdmissionDecision.CROWDED, Criticality.NORMAL))
                .isEqualTo(1);
        door.onComplete("tagDiscover", MILLI);
        assertThat(door.reject("tagDiscover", 0, nowNanos)).isEmpty();
    }

    @Test
    void longPollsDoNotUseTheConcurrencyLimit() {
        for (int i = 0; i < 1_000; i++) {
            door.onWait("watch");
            door.onWait("catalog");
        }
        assertThat(door.reject("tagDiscover", 0, nowNanos)).isEmpty();
    }

    @Test
    void sheddableCallIsShedFirst() {
        CallContext sheddable = new CallContext().setCriticality(io.tagbahn.thrift.Criticality.SHEDDABLE);
        assertThat(door.reject("tagDiscover", 0, nowNanos)).isEmpty();
        assertThat(new ThriftAdmission(front, UnsentResponses.unlimited())
                        .admit(sheddable, call())
                        .criticality())
                .isEqualTo(Criticality.SHEDDABLE);
        overload(door, "watch");
        int refused = 0;
        for (int i = 0; i < 100; i++) {
            assertThat(door.reject("tagDiscover", 0, nowNanos)).isEmpty();
            try {
                new ThriftAdmission(front, UnsentResponses.unlimited()).admit(sheddable, call());
            } catch (Overloaded e) {
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(50);
        assertThat(door.reject("tagDiscover", 0, nowNanos)).isEmpty();
        assertThat(new ThriftAdmission(front, UnsentResponses.unlimited())
                        .admit(null, call())
                        .criticality())
                .isEqualTo(Criticality.NORMAL);
    }

    @Test
    void exhaustedQuotaDelaysAllButLeaseCalls() {
        CallContext named = new CallContext().setCaller("greedy");
        assertThat(door.reject("tagDiscover", 0, nowNanos)).isEmpty();
        assertThat(new ThriftAdmission(front, UnsentResponses.unlimited())
                        .admit(named, call())
                        .caller())
                .contains("greedy");
        assertThat(new ThriftAdmission(front, UnsentResponses.unlimited())
                        .admit(null, call())
                        .caller())
                .isEmpty();
        assertThat(asked).containsExactly("greedy", "0.0.0.0");
        hasQuota = false;
        assertThatThrownBy(() -> new ThriftAdmission(front, UnsentResponses.unlimited()).admit(named, call()))
                .isInstanceOfSatisfying(Overloaded.class, refusal -> {
                    assertThat(refusal.signal()).isEqualTo(Signal.RETRY_AFTER);
                    assertThat(refusal.retryAfter()).isPresent();
                });
        assertThat(front.counts().counted(AdmissionDecision.OVER_QUOTA, Criticality.NORMAL))
                .isEqualTo(1);
        assertThat(door.reject("heartbeat", 0, nowNanos)).isEmpty();
        assertThat(new ThriftAdmission(front, UnsentResponses.unlimited())
                        .admit(named, call())
                        .caller())
                .contains("greedy");
    }

    @Test
    void quotasIgnoreNamesThatNobodyConfigured() {
        assertThat(door.reject("tagDiscover", 0, nowNanos)).isEmpty();
        for (CallerKind kind : CallerKind.values()) {
            new ThriftAdmission(front, UnsentResponses.unlimited())
                    .admit(new CallContext().setCaller("checkout").setCallerKind(kind), call());
        }
        assertThat(asked).containsExactly("checkout", "0.0.0.0", "0.0.0.0");
    }

    @Test
    void queueTimeIsDeductedFromTheDeadline() {
        RpcCall call = call();
        nowNanos += 30 * MILLI;
        assertThat(new ThriftAdmission(front, UnsentResponses.unlimited())
                        .admit(new CallContext().setDeadlineMillis(100), call)
                        .deadline())
                .contains(Duration.ofMillis(70));
        nowNanos += 100 * MILLI;
        assertThat(new ThriftAdmission(front, UnsentResponses.unlimited())
                        .admit(new CallContext().setDeadlineMillis(100), call)
                        .deadline())
                .contains(Duration.ZERO);
        assertThat(front.counts().counted(AdmissionDecision.EXPIRED, Criticality.NORMAL))
                .isEqualTo(1);
    }

    @Test
    void callsAreCountedUnderTheirMethodsCriticality() {
        CallContext claim = new CallContext()
                .setCriticality(io.tagbahn.thrift.Criticality.CRITICAL)
                .setDeadlineMillis(1);
        ThriftAdmission gate = new ThriftAdmission(front, UnsentResponses.unlimited());
        RpcCall call = call();
        assertThat(door.reject("watch", 0, nowNanos)).isEmpty();
        nowNanos += 2 * MILLI;
        assertThat(gate.admit(claim, call).deadline()).contains(Duration.ZERO);
        hasQuota = false;
        assertThatThrownBy(() -> gate.admit(claim, call)).isInstanceOf(Overloaded.class);
        assertThat(front.counts().all())
                .containsEntry("expired.sheddable", 1L)
                .containsEntry("over-quota.sheddable", 1L);
    }

    @Test
    void nodeIsBusyForASecondAfterShedding() {
        keepBusy(door);
        assertThat(front.isBusy()).isFalse();
        assertThat(door.reject("tagDiscover", 300 * MILLI, nowNanos)).isPresent();
        assertThat(front.isBusy()).isTrue();
        nowNanos += 1_001 * MILLI;
        assertThat(front.isBusy()).isFalse();
    }
}
