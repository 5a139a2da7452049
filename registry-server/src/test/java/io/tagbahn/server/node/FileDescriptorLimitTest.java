// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FileDescriptorLimitTest {

    @Test
    void configuredLimitAppliesIfDescriptorsSuffice() {
        assertThat(new FileDescriptorLimit(1_048_576, 100).connectionsMax(10_000))
                .isEqualTo(10_000);
        assertThat(new FileDescriptorLimit(20_000, 100).connectionsMax(10_000)).isEqualTo(10_000);
    }

    @Test
    void someDescriptorsAreReservedForOtherNodes() {
        assertThat(new FileDescriptorLimit(4_096, 96).connectionsMax(10_000)).isEqualTo(2_976);
        assertThat(new FileDescriptorLimit(256, 80).connectionsMax(10_000)).isEqualTo(112);
        assertThat(new FileDescriptorLimit(8_192, 92).connectionsMax(10_000)).isEqualTo(8_192 - 92 - 1_024);
    }

    @Test
    void allConnectionKindsShareTheAvailableDescriptors() {
        ConnectionBudget asked = new ConnectionBudget(10_000, 4_096, 1_024, 1_000);
        assertThat(asked.within(new FileDescriptorLimit(20_000, 100))).isEqualTo(asked);
        assertThat(asked.within(new FileDescriptorLimit(256, 80))).isEqualTo(new ConnectionBudget(56, 28, 14, 14));
        assertThat(new ConnectionBudget(10_000, 0, 0, 0).within(new FileDescriptorLimit(256, 80)))
                .isEqualTo(new ConnectionBudget(112, 0, 0, 0));
    }

    @Test
    void clientsGetAMinimumHoweverLowTheLimit() {
        assertThat(new FileDescriptorLimit(64, 60).connectionsMax(10_000))
                .isEqualTo(FileDescriptorLimit.CONNECTIONS_MIN);
    }

    @Test
    void readsTheLimitOfThisProcess() {
        FileDescriptorLimit.ofThisProcess()
                .ifPresent(own -> assertThat(own.open()).isPositive().isLessThan(own.max()));
    }
}
