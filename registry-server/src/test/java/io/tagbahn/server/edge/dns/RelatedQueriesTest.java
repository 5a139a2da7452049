// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.tagbahn.server.edge.dns.RelatedQueries.Sender;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RelatedQueriesTest {

    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final DomainName NAME = DomainName.parse("cards.service.tagbahn");
    private static final Question V4 = new Question(NAME, DnsRecordType.A, DnsRecord.CLASS_IN);
    private static final Question V6 = new Question(NAME, DnsRecordType.AAAA, DnsRecord.CLASS_IN);
    private static final long WINDOW_NANOS = RelatedQueries.WINDOW.toNanos();

    private static final List<Resolution> FOUND =
            List.of(new Resolution(DnsResponseCode.NOERROR, List.of(RecordData.address(HOST)), 0));
    private static final List<Resolution> EMPTY = List.of(Resolution.NO_DATA);
    private static final List<Resolution> FAILED = List.of(Resolution.FAILED);

    private final RelatedQueries related = new RelatedQueries();
    private long arrivalNanos;
    private long nowNanos;

    private static InetSocketAddress port(int number) {
        return new InetSocketAddress(HOST, number);
    }

    private CompletableFuture<List<Resolution>> ask(
            int port, Question question, boolean admission, CompletableFuture<List<Resolution>> lookup) {
        return related.resolve(
                        new Sender(port(port), arrivalNanos),
                        question,
                        nowNanos,
                        () -> admission,
                        admitted -> admitted ? lookup : completedFuture(FAILED))
                .toCompletableFuture();
    }

    private List<Resolution> ask(int port, Question question, List<Resolution> lookup) {
        return ask(port, question, true, completedFuture(lookup)).resultNow();
    }

    private boolean admits(int port, Question question, boolean admission) {
        return ask(port, question, admission, completedFuture(FOUND))
                .resultNow()
                .equals(FOUND);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheSecondQueryOfAPairSharesTheDecision(boolean first) {
        admits(1, V6, first);

        assertThat(admits(2, V4, !first)).isNotEqualTo(first);
        assertThat(admits(1, V4, !first)).isEqualTo(first);
        assertThat(admits(1, V6, !first)).isNotEqualTo(first);
        assertThat(admits(1, V6, first)).isEqualTo(first);
    }

    @Test
    void onlyTheEmptyResponseOfTheSamePairFails() {
        ask(1, V4, FAILED);
        assertThat(ask(2, V6, EMPTY)).isEqualTo(EMPTY);
        assertThat(ask(1, V6, EMPTY)).isEqualTo(FAILED);
        assertThat(ask(1, V6, EMPTY)).isEqualTo(EMPTY);

        ask(4, V4, List.of(Resolution.REFUSED));
        assertThat(ask(4, V6, EMPTY)).isEqualTo(FAILED);

        ask(3, V4, FAILED);
        assertThat(ask(3, V6, FOUND)).isEqualTo(FOUND);
    }

    @Test
    void successfulRetryEndsTheFailure() {
        ask(1, V4, FAILED);
        assertThat(ask(1, V4, FOUND)).isEqualTo(FOUND);
        assertThat(ask(1, V6, EMPTY)).isEqualTo(EMPTY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void emptyResponseWaitsForTheFirstQuery(boolean fails) {
        CompletableFuture<List<Resolution>> slow = new CompletableFuture<>();
        CompletableFuture<List<Resolution>> first = ask(1, V4, true, slow);
        CompletableFuture<List<Resolution>> second = ask(1, V6, true, completedFuture(EMPTY));
        assertThat(second).isNotDone();

        slow.complete(fails ? FAILED : FOUND);

        assertThat(first).isCompletedWithValue(fails ? FAILED : FOUND);
        assertThat(second).isCompletedWithValue(fails ? FAILED : EMPTY);
    }

    @Test
    void pairFailsAfterASingleQueryFromTheSameSocket() {
        ask(1, V6, EMPTY);
        ask(1, V4, FAILED);

        assertThat(ask(1, V6, EMPTY)).isEqualTo(FAILED);
    }

    @Test
    void onlyOtherFailuresDisplaceAFailure() {
        ask(0, V4, FAILED);
        ask(1, V4, FAILED);
        for (int number = 2; number <= RelatedQueries.AWAITED_MAX; number++) {
            ask(number, V4, FAILED);
            ask(RelatedQueries.AWAITED_MAX + number, V4, FOUND);
        }

        assertThat(ask(0, V6, EMPTY)).isEqualTo(EMPTY);
        assertThat(ask(1, V6, EMPTY)).isEqualTo(FAILED);
    }

    @Test
    void pairSurvivesAStallOfTheNode() {
        ask(1, V4, FAILED);
        nowNanos += 2 * WINDOW_NANOS;

        assertThat(ask(1, V6, EMPTY)).isEqualTo(FAILED);
    }

    @Test
    void eachTruncatedResponseAllowsOneRetry() {
        related.truncated(port(1), V4, 0);
        related.truncated(port(2), V4, 0);

        assertThat(Stream.of(3, 4, 5).map(number -> related.takeRetry(port(number), V4, 0)))
                .containsExactly(true, true, false);
    }

    @Test
    void oldResolutionsAreForgotten() {
        for (int number = 0; number <= RelatedQueries.AWAITED_MAX; number++) {
            admits(number, V4, true);
        }
        related.truncated(port(1), V4, 0);
        ask(3, V4, FAILED);

        assertThat(admits(1, V6, false)).isTrue();
        assertThat(admits(0, V6, false)).isFalse();
        nowNanos = WINDOW_NANOS;
        arrivalNanos = WINDOW_NANOS;
        assertThat(admits(2, V6, false)).isFalse();
        assertThat(ask(3, V6, EMPTY)).isEqualTo(EMPTY);
        assertThat(related.takeRetry(port(1), V4, WINDOW_NANOS)).isFalse();
    }
}
