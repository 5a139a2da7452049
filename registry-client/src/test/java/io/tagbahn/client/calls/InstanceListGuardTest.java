// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.InstanceListGuard.EmptyList;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class InstanceListGuardTest {

    private static final Instance A = instance("10.0.0.1:80");
    private static final Instance B = instance("10.0.0.2:80");

    private InstanceListGuard heard = new InstanceListGuard(EmptyList.SUSPECT, InstanceListGuard.GRACE_PERIOD);
    private Duration now = Duration.ofHours(1);

    private static Instance instance(String address) {
        return Instance.of(new ServiceName("books"), HostPort.parse(address));
    }

    private void listed(boolean complete, Instance... instances) {
        heard.listed(List.of(instances), complete, now.toNanos());
    }

    private List<Instance> believed() {
        return heard.effective(now.toNanos()).orElseThrow();
    }

    private void unheardFor(Duration time) {
        heard.unavailable(now.toNanos());
        now = now.plus(time);
        heard.unavailable(now.toNanos());
    }

    @Test
    void nothingIsKnownBeforeTheFirstList() {
        assertThat(heard.effective(now.toNanos())).isEmpty();
        listed(true);
        assertThat(believed()).isEmpty();
    }

    @Test
    void completeListReplacesThePreviousOneImmediately() {
        listed(true, A, B);
        listed(true, B);
        assertThat(believed()).containsExactly(B);
    }

    @Test
    void instancesMissingFromAnIncompleteListAreKeptForALease() {
        listed(true, A);
        listed(false, B);
        assertThat(believed()).containsExactly(B, A);
        now = now.plus(InstanceListGuard.GRACE_PERIOD).minusNanos(1);
        listed(false, B);
        assertThat(believed()).containsExactly(B, A);
        now = now.plusNanos(1);
        assertThat(believed()).containsExactly(B);
    }

    @Test
    void completeListEndsTheGracePeriod() {
        listed(true, A);
        listed(false, B);
        listed(true, B);
        assertThat(believed()).containsExactly(B);
    }

    @Test
    void emptyListStartsAGracePeriod() {
        listed(true, A);
        listed(true);
        assertThat(believed()).containsExactly(A);
        now = now.plus(InstanceListGuard.GRACE_PERIOD);
        assertThat(believed()).isEmpty();
    }

    @Test
    void trustedEmptyListAppliesImmediatelyUnlessItIsIncomplete() {
        heard = new InstanceListGuard(EmptyList.TRUSTED, InstanceListGuard.GRACE_PERIOD);
        listed(true, A);
        listed(false);
        assertThat(believed()).containsExactly(A);
        listed(true);
        assertThat(believed()).isEmpty();
    }

    @Test
    void emptyListIsNotTrustedSoonAfterAFailedRequest() {
        heard = new InstanceListGuard(EmptyList.TRUSTED, InstanceListGuard.GRACE_PERIOD);
        listed(true, A);
        unheardFor(Duration.ZERO);
        listed(true);
        assertThat(believed()).containsExactly(A);
        listed(true, A);
        now = now.plus(InstanceListGuard.GRACE_PERIOD);
        listed(true);
        assertThat(believed()).isEmpty();
    }

    @Test
    void instancesMissingAfterAnOutageAreKeptUntilTheyCanReregister() {
        listed(true, A, B);
        unheardFor(RecoveryWindow.OUTAGE_MIN);
        listed(true, B);
        assertThat(believed()).containsExactly(B, A);
        now = now.plus(InstanceListGuard.GRACE_PERIOD);
        assertThat(believed()).containsExactly(B);
        listed(true, A);
        assertThat(believed()).as("the outage is long over").containsExactly(A);
    }

    @Test
    void briefOutageStartsNoGracePeriod() {
        listed(true, A, B);
        unheardFor(RecoveryWindow.OUTAGE_MIN.minusNanos(1));
        listed(true, B);
        assertThat(believed()).containsExactly(B);
    }

    @Test
    void changeLongAfterAnOutageIsAccepted() {
        listed(true, A, B);
        unheardFor(Duration.ofMinutes(1));
        now = now.plus(InstanceListGuard.GRACE_PERIOD);
        listed(true, B);
        assertThat(believed()).containsExactly(B);
    }

    @Test
    void oneFailedRequestIsNotAnOutage() {
        listed(true, A, B);
        unheardFor(Duration.ZERO);
        now = now.plusSeconds(5);
        listed(true, B);
        assertThat(believed()).containsExactly(B);
    }

    @Test
    void listFromAnotherNamespaceIsNeverMerged() {
        Instance shared = B.withNamespace(new Namespace("shared"));
        listed(true, A);
        listed(false, shared);
        assertThat(believed()).containsExactly(shared);
        listed(false);
        assertThat(believed()).containsExactly(shared);
        listed(false, A);
        assertThat(believed()).containsExactly(A);
    }
}
