// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class DnsperfTest {

    private static final int RESPONSE_BYTES = 92;

    private static Dnsperf.Counts parse(int completed, String codes, int meanBytes) throws IOException {
        return Dnsperf.parse("""
                Statistics:

                  Queries sent:         1000
                  Queries completed:    %d (99.00%%)

                  Response codes:       %s
                  Average packet size:  request 44, response %d
                  Run time (s):         1.000216
                """.formatted(completed, codes, meanBytes), RESPONSE_BYTES);
    }

    @Test
    void lostQueriesAreErrors() throws IOException {
        assertThat(parse(990, "NOERROR 990 (100.00%)", RESPONSE_BYTES)).isEqualTo(new Dnsperf.Counts(990, 10));
    }

    @Test
    void failureCodesAreErrors() throws IOException {
        assertThat(parse(1000, "NOERROR 500 (50.00%), SERVFAIL 500 (50.00%)", 68))
                .isEqualTo(new Dnsperf.Counts(500, 500));
        assertThat(parse(1000, "REFUSED 1000 (100.00%)", 44)).isEqualTo(new Dnsperf.Counts(0, 1000));
    }

    @Test
    void responsesWithoutAddressesAreErrors() throws IOException {
        assertThat(parse(1000, "NOERROR 1000 (100.00%)", 80)).isEqualTo(new Dnsperf.Counts(750, 250));
    }

    @Test
    void outputWithoutStatisticsIsRejected() {
        assertThatThrownBy(() -> Dnsperf.parse("Error: input file contains no data", RESPONSE_BYTES))
                .hasMessageContaining("no data");
    }
}
