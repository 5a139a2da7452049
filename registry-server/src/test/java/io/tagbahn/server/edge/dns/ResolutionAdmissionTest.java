// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResolutionAdmissionTest {

    private static final DomainName NAME = DomainName.parse("cards.service.tagbahn");
    private static final Question V4 = new Question(NAME, DnsRecordType.A, DnsRecord.CLASS_IN);
    private static final Question V6 = new Question(NAME, DnsRecordType.AAAA, DnsRecord.CLASS_IN);

    private final ResolutionAdmission resolutions = new ResolutionAdmission();

    private static InetSocketAddress port(int number) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), number);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheSecondQueryOfAPairSharesTheDecision(boolean first) {
        resolutions.admits(port(1), V6, 0, () -> first);

        assertThat(resolutions.admits(port(2), V4, 0, () -> !first)).isNotEqualTo(first);
        assertThat(resolutions.admits(port(1), V4, 0, () -> !first)).isEqualTo(first);
        assertThat(resolutions.admits(port(1), V6, 0, () -> !first)).isNotEqualTo(first);
        assertThat(resolutions.admits(port(1), V6, 0, () -> first)).isEqualTo(first);
    }

    @Test
    void eachTruncatedResponseAllowsOneRetry() {
        resolutions.truncated(port(1), V4, 0);
        resolutions.truncated(port(2), V4, 0);

        assertThat(Stream.of(3, 4, 5).map(number -> resolutions.takeRetry(port(number), V4, 0)))
                .containsExactly(true, true, false);
    }

    @Test
    void oldResolutionsAreForgotten() {
        for (int number = 0; number <= ResolutionAdmission.AWAITED_MAX; number++) {
            resolutions.admits(port(number), V4, 0, () -> true);
        }
        resolutions.truncated(port(1), V4, 0);

        assertThat(resolutions.admits(port(1), V6, 0, () -> false)).isTrue();
        assertThat(resolutions.admits(port(0), V6, 0, () -> false)).isFalse();
        assertThat(resolutions.admits(port(2), V6, ResolutionAdmission.WINDOW.toNanos(), () -> false))
                .isFalse();
        assertThat(resolutions.takeRetry(port(1), V4, ResolutionAdmission.WINDOW.toNanos()))
                .isFalse();
    }
}
