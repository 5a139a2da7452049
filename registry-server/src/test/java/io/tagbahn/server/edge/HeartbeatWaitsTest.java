// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.Overloaded;
import io.tagbahn.net.LoopTimes;
import io.tagbahn.server.admission.AdmissionMode;
import io.tagbahn.server.admission.AdmissionTerms;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Admission control reports the delays of heartbeats that are the node's fault, and no others. */
class HeartbeatWaitsTest {

    private static final int WAITING_MAX = 100;
    private static final long SECOND_NANOS = 1_000_000_000;

    private final List<Long> waits = new ArrayList<>();
    private int shed;
    private long nowNanos;
    private final LoopTimes times = new LoopTimes(() -> nowNanos);

    /** Returns a controller whose callers are all over their quota. */
    private AdmissionController controller(AdmissionMode mode) {
        var terms = new AdmissionTerms(
                mode, Duration.ofMillis(50), Duration.ofMillis(400), Duration.ofSeconds(2), WAITING_MAX);
        var controller = new AdmissionController(
                terms, () -> false, (context, caller) -> false, () -> nowNanos, () -> new SplittableRandom(1));
        controller.onHeartbeat(waits::add, () -> shed++);
        return controller;
    }

    @ParameterizedTest
    @EnumSource
    void waitOfAHeartbeatForItsLoopIsReported(AdmissionMode mode) {
        var gate = controller(mode).newGate(times);
        times.unreadSince(nowNanos); // the loop wakes up
        nowNanos += SECOND_NANOS;
        gate.reject(Operation.DISCOVER, SECOND_NANOS, nowNanos);
        gate.reject(Operation.HEARTBEAT, SECOND_NANOS, nowNanos);

        assertThat(waits).containsExactly(SECOND_NANOS);
    }

    @ParameterizedTest
    @EnumSource
    void heartbeatThatFindsNoRoomIsReportedIfItIsShed(AdmissionMode mode) {
        var gate = controller(mode).newGate(times);
        for (int i = 0; i < 2 * WAITING_MAX; i++) {
            gate.waitStarted(Criticality.CRITICAL);
        }
        gate.reject(Operation.HEARTBEAT, 0, nowNanos);

        assertThat(shed).isEqualTo(mode == AdmissionMode.ENFORCE ? 1 : 0);
    }

    @Test
    void clientThatFloodsItsOwnConnectionBeyondItsQuotaMakesNoNodeLate() {
        AdmissionController controller = controller(AdmissionMode.ENFORCE);
        var gate = controller.newGate(times);
        for (int i = 0; i < 4_000; i++) {
            nowNanos += SECOND_NANOS / 1_000;
            gate.reject(Operation.DISCOVER, nowNanos, nowNanos);
        }
        assertThatThrownBy(() -> controller.admitted(
                        CallContext.NONE, nowNanos, InetSocketAddress.createUnresolved("client", 1)))
                .isInstanceOf(Overloaded.class);

        assertThat(gate.reject(Operation.HEARTBEAT, nowNanos, nowNanos)).isPresent();
        assertThat(waits).containsExactly(0L);
        assertThat(shed).isZero();
    }
}
