// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.InstanceListGuard.EmptyList;
import io.tagbahn.model.Instance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class InstanceWatchTest {

    private final TestingHosts hosts = new TestingHosts();
    private final SteppedTime time = new SteppedTime(0);
    private final List<Integer> sizesTold = new ArrayList<>();
    private final List<Instance> one = TestingHosts.hosts(1);
    private final InstanceWatch watch = new InstanceWatch(
            TestingHosts.BOOKS,
            hosts,
            instances -> sizesTold.add(instances.size()),
            new InstanceListGuard(EmptyList.SUSPECT, InstanceListGuard.GRACE_PERIOD),
            time,
            time::after,
            Runnable::run);

    @BeforeEach
    void theLastInstanceGoes() {
        hosts.list(one);
        hosts.list(List.of());
    }

    @Test
    void endOfTheGracePeriodNotifiesTheListener() {
        time.pass(InstanceListGuard.GRACE_PERIOD.minusNanos(1));
        assertThat(sizesTold).containsExactly(1);
        time.pass(Duration.ofNanos(1));
        assertThat(sizesTold).containsExactly(1, 0);
    }

    @Test
    void laterGracePeriodHasItsOwnDeadline() {
        time.pass(Duration.ofSeconds(10));
        hosts.list(one);
        hosts.list(List.of());
        time.pass(InstanceListGuard.GRACE_PERIOD.minusNanos(1));
        assertThat(sizesTold).containsExactly(1);
        time.pass(Duration.ofNanos(1));
        assertThat(sizesTold).containsExactly(1, 0);
    }

    @Test
    void closedWatchDeliversNothing() {
        watch.close();
        time.pass(InstanceListGuard.GRACE_PERIOD);
        assertThat(sizesTold).containsExactly(1);
    }
}
