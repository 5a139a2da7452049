// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import static io.netty.handler.codec.dns.DnsRecordType.A;
import static io.netty.handler.codec.dns.DnsRecordType.AAAA;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class AddressQueryPairsTest {

    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final Resolution FOUND =
            new Resolution(DnsResponseCode.NOERROR, List.of(RecordData.address(HOST)), 0);

    private final AddressQueryPairs pairs = new AddressQueryPairs();
    private long nowNanos;

    private boolean mustFail(int port, DnsRecordType type, Resolution result) {
        Question question = new Question(DomainName.parse("cards.service.tagbahn"), type, DnsRecord.CLASS_IN);
        return pairs.mustFail(new InetSocketAddress(HOST, port), question, result, nowNanos);
    }

    @Test
    void onlyTheEmptyResponseOfTheSamePairFails() {
        mustFail(1, A, Resolution.FAILED);
        assertThat(mustFail(2, AAAA, Resolution.NO_DATA)).isFalse();
        assertThat(mustFail(1, AAAA, Resolution.NO_DATA)).isTrue();
        assertThat(mustFail(1, AAAA, Resolution.NO_DATA)).isFalse();

        mustFail(1, A, Resolution.FAILED);
        assertThat(mustFail(1, AAAA, FOUND)).isFalse();
    }

    @Test
    void successfulRetryEndsTheFailure() {
        mustFail(1, A, Resolution.FAILED);
        assertThat(mustFail(1, A, FOUND)).isFalse();
        assertThat(mustFail(1, AAAA, Resolution.NO_DATA)).isFalse();
    }

    @Test
    void oldFailuresAreForgotten() {
        for (int port = 0; port <= AddressQueryPairs.FAILURES_MAX; port++) {
            mustFail(port, A, Resolution.FAILED);
        }
        assertThat(mustFail(0, AAAA, Resolution.NO_DATA)).isFalse();
        assertThat(mustFail(1, AAAA, Resolution.NO_DATA)).isTrue();
        nowNanos += AddressQueryPairs.WINDOW.toNanos();
        assertThat(mustFail(2, AAAA, Resolution.NO_DATA)).isFalse();
    }
}
