// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.TestCallers;
import io.tagbahn.client.resilience.AdaptiveThrottle;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ThrottlesTest extends CallerFixture {

    @Test
    void leastRecentlyUsedThrottleIsDroppedAtTheLimit() {
        HostRoster roster = TestCallers.runtimeOf(callerOf(1, CallerConfig.defaults()))
                .context()
                .roster();
        Throttles throttles = new Throttles(() -> AdaptiveThrottle.standard(time, new Random(1)));
        HostSet idle = roster.hosts();
        AdaptiveThrottle ofIdle = throttles.of(idle);
        list.list(TestingHosts.hosts(2));
        HostSet busy = roster.hosts();
        AdaptiveThrottle ofBusy = throttles.of(busy);

        for (int i = 0; i < 2 * Throttles.HOST_SETS_MAX; i++) {
            list.list(List.of(TestingHosts.host(2 + i)));
            throttles.of(roster.hosts());
            assertThat(throttles.of(busy)).isSameAs(ofBusy);
        }

        assertThat(throttles.of(idle)).isNotSameAs(ofIdle);
    }
}
