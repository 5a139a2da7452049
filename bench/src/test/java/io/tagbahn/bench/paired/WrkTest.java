// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.paired;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class WrkTest {

    @Test
    void wrongResponsesAreErrorsAndNotThroughput() throws IOException {
        Sample sample = Wrk.parse("""
                Requests/sec:  5000.00
                result responses=10000 wrong=4000 failed=7 micros=2000000 p99Micros=2500
                """);
        assertThat(sample.value()).isEqualTo(3_000);
        assertThat(sample.operations()).isEqualTo(6_000);
        assertThat(sample.errors()).isEqualTo(4_007);
        assertThat(sample.p99Millis()).isEqualTo(2.5);
    }

    @Test
    void outputWithoutTheScriptsResultIsRejected() {
        // wrk runs without the script if the script has an error.
        assertThatThrownBy(() -> Wrk.parse("wrk.lua:3: unexpected symbol\nRequests/sec: 90000.00\n"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("unexpected symbol");
    }
}
