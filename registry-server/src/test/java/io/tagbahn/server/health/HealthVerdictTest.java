// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.protocol.CheckResult;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.HealthVerdict;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HealthVerdictTest {

    @Test
    void aCopyFromWhichAnOlderNodeDroppedTheResultsLoses() {
        HealthVerdict whole = HealthVerdict.of(List.of(new CheckResult("c", CheckStatus.CRITICAL, "", 7)), 7);
        HealthVerdict forwarded = new HealthVerdict(whole.failing(), whole.reason(), whole.version());
        assertThat(whole.supersedes(forwarded)).isTrue();
        assertThat(forwarded.supersedes(whole)).isFalse();
    }
}
