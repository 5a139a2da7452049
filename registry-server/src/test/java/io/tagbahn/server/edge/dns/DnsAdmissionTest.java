// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Criticality;
import io.tagbahn.net.LoopTimes;
import io.tagbahn.server.admission.AdmissionDecision;
import io.tagbahn.server.admission.AdmissionMode;
import io.tagbahn.server.admission.AdmissionTerms;
import io.tagbahn.server.edge.AdmissionController;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class DnsAdmissionTest {

    private static final long SEED = 3;
    private static final long MILLI = Duration.ofMillis(1).toNanos();
    private static final int WAITING_MAX = 3;
    private static final InetSocketAddress SENDER = new InetSocketAddress(InetAddress.getLoopbackAddress(), 5_353);

    private long nowNanos = 1;
    private boolean hasQuota = true;
    private final List<String> asked = new ArrayList<>();
    private final AdmissionController front = front(AdmissionMode.ENFORCE);
    private final DnsAdmission gate = gate(front);

    private AdmissionController front(AdmissionMode mode) {
        return new AdmissionController(
                new AdmissionTerms(
                        mode, Duration.ofMillis(10), Duration.ofMillis(200), Duration.ofSeconds(2), WAITING_MAX),
                () -> true,
                (context, caller) -> asked.add(caller) && hasQuota,
                () -> nowNanos,
                () -> new SplittableRandom(SEED));
    }

    private DnsAdmission gate(AdmissionController to) {
        return new DnsAdmission(to, new LoopTimes(() -> nowNanos));
    }

    private boolean admits(DnsAdmission by, long waitedNanos) {
        return by.admits(SENDER, nowNanos - waitedNanos, nowNanos);
    }

    /** Serves queries back to back for 400 ms, so that a query that arrived meanwhile has waited in a queue. */
    private void keepBusy(DnsAdmission busy) {
        for (int i = 0; i < 400; i++) {
            nowNanos += MILLI;
            assertThat(admits(busy, 0)).isTrue();
        }
        asked.clear();
    }

    @Test
    void loneQueryIsAnsweredHoweverLongItWaited() {
        assertThat(admits(gate, 5_000 * MILLI)).isTrue();
    }

    @Test
    void queryHasLookupCriticalityAndIsAttributedToItsSourceAddress() {
        assertThat(admits(gate, 0)).isTrue();
        assertThat(asked).containsExactly("127.0.0.1");
        assertThat(front.counts().counted(AdmissionDecision.ADMITTED, Criticality.NORMAL))
                .isEqualTo(1);
    }

    @Test
    void delayedQueryIsShedWithoutUsingQuota() {
        keepBusy(gate);
        assertThat(admits(gate, 199 * MILLI)).isTrue();
        assertThat(admits(gate, 201 * MILLI)).isFalse();
        assertThat(asked).hasSize(1);
        assertThat(front.counts().counted(AdmissionDecision.LATE, Criticality.NORMAL))
                .isEqualTo(1);
    }

    @Test
    void aSenderThatHasUsedUpItsQuotaIsRefused() {
        hasQuota = false;
        assertThat(admits(gate, 0)).isFalse();
        assertThat(front.counts().counted(AdmissionDecision.OVER_QUOTA, Criticality.NORMAL))
                .isEqualTo(1);
    }

    @Test
    void queriesAreShedOnlyWhileTooManyWaitForOtherNodes() {
        for (int i = 0; i < WAITING_MAX; i++) {
            assertThat(admits(gate, 0)).isTrue();
            gate.waitStarted();
        }
        assertThat(admits(gate, 0)).isFalse();
        assertThat(front.counts().counted(AdmissionDecision.CROWDED, Criticality.NORMAL))
                .isEqualTo(1);
        for (int i = 0; i < WAITING_MAX; i++) {
            gate.waitEnded(MILLI);
        }
        assertThat(admits(gate, 0)).isTrue();
    }

    @Test
    void observeAndOffModesAnswerEveryQuery() {
        AdmissionController observing = front(AdmissionMode.OBSERVE);
        DnsAdmission observed = gate(observing);
        keepBusy(observed);
        hasQuota = false;
        assertThat(admits(observed, 300 * MILLI)).isTrue();
        assertThat(observing.counts().counted(AdmissionDecision.LATE, Criticality.NORMAL))
                .isEqualTo(1);
        assertThat(observing.counts().counted(AdmissionDecision.OVER_QUOTA, Criticality.NORMAL))
                .isEqualTo(1);
        AdmissionController off = front(AdmissionMode.OFF);
        assertThat(admits(gate(off), 300 * MILLI)).isTrue();
        assertThat(off.counts().all().values()).containsOnly(0L);
    }
}
