// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.node.TestingDns.Answer;
import io.tagbahn.thrift.Instance;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.xbill.DNS.Cache;
import org.xbill.DNS.Lookup;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/** Regression tests for DNS faults reported in other registries, over real sockets. */
@Tag("slow")
class DnsFaultsTest {

    private static final int HEADER_BYTES = 12;
    private static final int TYPE_AND_CLASS_BYTES = 4;

    @RegisterExtension
    private final TestingDnsNode at = new TestingDnsNode(Map.of("dns.udp-bytes", "4096", "dns.negative-ttl", "1s"));

    private void awaitSpelling(String name) {
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> at.dns().udp(name, Type.A).code() == Rcode.NOERROR);
    }

    // ------------------------------------------------------------ letter case

    /** Some resolvers randomize the letter case of queries. */
    @Test
    void letterCaseIsIgnoredAndEchoed() {
        long seed = 3;
        SplittableRandom random = new SplittableRandom(seed);
        Map<String, String> addresses =
                Map.of("lower-case", "10.0.0.1", "UPPER-CASE", "10.0.0.2", "MiXed.CaSe", "10.0.0.3");
        addresses.forEach((name, address) -> at.caller().register(instance(name, name, address, 80)));
        addresses
                .keySet()
                .forEach(name -> awaitSpelling(name.toLowerCase(java.util.Locale.ROOT) + ".service.tagbahn."));

        for (int i = 0; i < 1_000; i++) {
            String name = List.copyOf(addresses.keySet()).get(i % 3);
            Message query =
                    at.dns().query(randomCase(name + ".service.tagbahn.", random), i % 2 == 0 ? Type.A : Type.SRV);
            Answer answer = at.dns().udp(query);

            String as = "seed %d, query %d: %s".formatted(seed, i, query.getQuestion());
            assertThat(answer.code()).as(as).isEqualTo(Rcode.NOERROR);
            assertThat(question(answer.bytes().array())).as(as).isEqualTo(question(query.toWire()));
            assertThat(answer.answers()).as(as).hasSize(1);
            assertThat(answer.message().toString()).as(as).contains(addresses.get(name));
        }
    }

    @Test
    void spellingsOfOneNameAreAnsweredTogether() {
        at.caller().register(instance("i1", "books", "10.0.0.1", 80));
        at.caller().register(instance("i2", "Books", "10.0.0.2", 80));
        at.caller().register(instance("i3", "BOOKS", "10.0.0.3", 80));

        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(
                                at.dns().udp("bOOks.service.tagbahn.", Type.A).answers())
                        .hasSize(3));

        at.caller()
                .deregister(
                        "i2",
                        at.caller()
                                .register(instance("i2", "Books", "10.0.0.2", 80))
                                .getGeneration());
        assertThat(at.dns().udp("Books.service.tagbahn.", Type.A).answers()).hasSize(2);
    }

    private static String randomCase(String name, SplittableRandom random) {
        return name.chars()
                .mapToObj(c -> String.valueOf(
                        random.nextBoolean() ? Character.toUpperCase((char) c) : Character.toLowerCase((char) c)))
                .collect(Collectors.joining());
    }

    private static byte[] question(byte[] message) {
        int end = HEADER_BYTES;
        while (message[end] != 0) {
            end += 1 + message[end];
        }
        return Arrays.copyOfRange(message, HEADER_BYTES, end + 1 + TYPE_AND_CLASS_BYTES);
    }

    // ------------------------------------------------------------ truncation

    /** There are more instances than fit into a datagram. */
    @Test
    void truncationIsFairAndFlagged() {
        List<String> names = List.of("s", "a-service-with-a-rather-long-name", longest());
        int registered = 0;
        for (int instances : List.of(1, 2, 3, 5, 8, 10, 11, 12, 13, 21, 26, 27, 34, 55, 90, 100, 144, 300)) {
            for (; registered < instances; registered++) {
                for (String name : names) {
                    at.caller().register(numbered(name, registered));
                }
            }
            for (String name : names) {
                for (int bytes : List.of(0, 512, 1_232, 4_096)) {
                    checkTrimmed(name + ".service.tagbahn.", instances, bytes);
                }
                Answer whole = at.dns().tcp(name + ".service.tagbahn.", Type.SRV);
                assertThat(whole.isTruncated()).isFalse();
                assertThat(whole.answers()).hasSize(instances);
                assertThat(whole.additional()).hasSize(instances);
            }
        }
    }

    private static Instance numbered(String name, int number) {
        return instance(name + number, name, "10.1." + number / 250 + "." + (1 + number % 250), 8_000 + number);
    }

    /** The longest possible name under {@code service.tagbahn.}, with labels of maximum length. */
    private static String longest() {
        String label = "l".repeat(63);
        return label + "." + label + "." + label + "." + "l".repeat(255 - 3 * 64 - 1 - 17 - 1);
    }

    private void checkTrimmed(String name, int instances, int bytes) {
        Message query = bytes == 0 ? at.dns().query(name, Type.SRV) : at.dns().query(name, Type.SRV, bytes);
        Answer answer = at.dns().udp(query);
        String as = "%d instances of %s in %d bytes".formatted(instances, name, bytes);
        assertThat(answer.code()).as(as).isEqualTo(Rcode.NOERROR);
        assertThat(answer.length()).as(as).isLessThanOrEqualTo(Math.max(512, bytes));
        assertThat(answer.answers()).as(as).hasSizeBetween(1, instances);
        assertThat(answer.isTruncated()).as(as).isEqualTo(answer.answers().size() < instances);
        Set<String> targets = answer.answers().stream()
                .map(record -> ((SRVRecord) record).getTarget().toString())
                .collect(Collectors.toSet());
        assertThat(targets).as(as).hasSameSizeAs(answer.answers());
        assertThat(targets)
                .as(as)
                .containsAll(answer.additional().stream()
                        .map(record -> record.getName().toString())
                        .toList());
    }

    @Test
    void everyInstanceAppearsInSomeTruncatedResponse() {
        for (int i = 0; i < 40; i++) {
            at.caller().register(numbered("s", i));
        }
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            Answer answer = at.dns().udp("s.service.tagbahn.", Type.SRV);
            assertThat(answer.isTruncated()).isTrue();
            answer.answers()
                    .forEach(record -> seen.add(((SRVRecord) record).getTarget().toString()));
        }
        // With 10 of 40 per response, the probability that all 200 responses miss a given one is 1e-25.
        assertThat(seen).hasSize(40);
    }

    @Test
    void tcpResponsesRespectTheMessageLimit() {
        String label = "h".repeat(60);
        for (int i = 0; i < 300; i++) {
            String host = label + "." + label + "." + label + ".host-" + i + ".example";
            at.caller().register(instance("i" + i, "s", host, 80));
        }

        Answer answer = at.dns().tcp("s.service.tagbahn.", Type.SRV);

        assertThat(answer.isTruncated()).isTrue();
        assertThat(answer.length()).isBetween(65_535 - 250, 65_535);
        assertThat(answer.answers()).hasSizeBetween(200, 299);
        assertThat(answer.additional()).isEmpty();
    }

    /** Resolvers would cache NXDOMAIN. */
    @Test
    void oversizedServiceIsNotReportedAsUnknown() {
        at.restart(Map.of("rpc.frame-bytes", "65536"));
        for (int i = 0; i < 30; i++) {
            at.caller()
                    .register(instance("i" + i, "large", "10.0.0." + (i + 1), 80)
                            .setMetadata(Map.of("k", "v".repeat(4_000))));
        }

        awaitNames();
        assertThat(at.dns()
                        .tcpOnce(at.dns().query("large.service.tagbahn.", Type.A))
                        .code())
                .isEqualTo(Rcode.SERVFAIL);
    }

    // ------------------------------------------------------------ negative responses

    /** Covers resolvers that query IPv6 first, and names that are not registered yet. */
    @Test
    void missingRecordTypeIsNotAnUnknownName() {
        at.caller().register(instance("i1", "books", "10.0.0.1", 80));

        for (int type : List.of(Type.AAAA, Type.TXT, Type.MX)) {
            checkNegative(at.dns().udp("books.service.tagbahn.", type), Rcode.NOERROR);
            checkNegative(at.dns().tcp("books.service.tagbahn.", type), Rcode.NOERROR);
        }
        awaitNames();
        for (int type : List.of(Type.A, Type.AAAA, Type.SRV)) {
            checkNegative(at.dns().udp("nothing.service.tagbahn.", type), Rcode.NXDOMAIN);
            checkNegative(at.dns().tcp("nothing.service.tagbahn.", type), Rcode.NXDOMAIN);
        }
    }

    /** The node cannot return NXDOMAIN until it has loaded the names. */
    private void awaitNames() {
        await().atMost(Duration.ofSeconds(20))
                .until(() -> at.dns().udp("nothing.service.tagbahn.", Type.A).code() != Rcode.SERVFAIL);
    }

    private static void checkNegative(Answer answer, int code) {
        assertThat(answer.code()).isEqualTo(code);
        assertThat(answer.answers()).isEmpty();
        assertThat(answer.authority()).hasSize(1);
        SOARecord authority = (SOARecord) answer.authority().get(0);
        assertThat(authority.getName()).hasToString("tagbahn.");
        assertThat(Math.min(authority.getTTL(), authority.getMinimum())).isEqualTo(1);
    }

    /** Uses a stub resolver with a negative cache. */
    @Test
    void newServiceAppearsAfterTheNegativeCacheExpires() throws Exception {
        awaitNames();
        InetSocketAddress address = at.node().dnsAddress().orElseThrow();
        SimpleResolver resolver = new SimpleResolver(address);
        Cache cache = new Cache();
        assertThat(answers("late", resolver, cache)).isEmpty();

        at.caller().register(instance("i1", "late", "10.0.0.1", 80));

        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(50))
                .untilAsserted(
                        () -> assertThat(answers("late", resolver, cache)).hasSize(1));
    }

    private static List<Record> answers(String name, SimpleResolver resolver, Cache cache) throws TextParseException {
        Lookup lookup = new Lookup(name + ".service.tagbahn.", Type.A);
        lookup.setResolver(resolver);
        lookup.setCache(cache);
        Record[] found = lookup.run();
        return found == null ? List.of() : List.of(found);
    }

    @Test
    void nonLatinNamesAreQueriedAsRegistered() {
        at.caller().register(instance("i1", "b\u00FCcher", "10.0.0.1", 80));
        byte[] label = "b\u00FCcher".getBytes(StandardCharsets.UTF_8);
        StringBuilder escaped = new StringBuilder();
        for (byte b : label) {
            escaped.append("\\%03d".formatted(b & 0xFF));
        }

        assertThat(at.dns().udp(escaped + ".service.tagbahn.", Type.A).answers())
                .hasSize(1);
    }

    @Test
    void instancesAtOneAddressShareAnSrvRecordWithBothWeights() {
        at.caller().register(instance("i1", "books", "10.0.0.1", 80).setWeight(5));
        at.caller().register(instance("i2", "books", "10.0.0.1", 80));
        at.caller().register(instance("i3", "books", "10.0.0.2", 80));

        assertThat(at.dns().udp("books.service.tagbahn.", Type.SRV).answers())
                .extracting(record -> ((SRVRecord) record).getWeight())
                .containsExactlyInAnyOrder(105, 100);
    }

    // ------------------------------------------------------------ overload

    @Test
    void exhaustedQuotaIsReportedAndCounted() {
        at.restart(Map.of("admission.mode", "enforce", "quota.calls-per-second", "1", "quota.burst", "2"));
        at.caller().register(instance("i1", "books", "10.0.0.1", 80));
        int refused = 0;
        for (int i = 0; i < 1_000 && refused == 0; i++) {
            Message query = at.dns().query("books.service.tagbahn.", Type.A);
            refused += at.dns().udpOnce(query).isForLater() ? 1 : 0;
        }
        assertThat(refused).isEqualTo(1);
        Map<String, Long> counts = at.node().counters().join();
        assertThat(counts.get("admission.over-quota.normal")).isEqualTo(1);
        assertThat(counts.get("admission.admitted.normal")).isPositive();
    }

    /** As glibc does, this asks for both types from one socket, and repeats both over TCP after a truncated response. */
    @Test
    void queriesOfOneResolutionAreAdmittedOrRefusedTogether() throws IOException {
        at.restart(Map.of("admission.mode", "enforce", "quota.calls-per-second", "1", "quota.burst", "1"));
        for (int i = 0; i < 40; i++) {
            at.caller().register(instance("i" + i, "books", "10.0.0." + (i + 1), 80));
        }
        Message v4 = at.dns().query("books.service.tagbahn.", Type.A);
        Message v6 = at.dns().query("books.service.tagbahn.", Type.AAAA);

        assertThat(at.dns().udp(v4).isTruncated()).isTrue();
        assertThat(at.dns().udpOnce(v6).isForLater()).isFalse();
        try (Socket socket = at.dns().connect()) {
            for (Message query : List.of(v4, v6)) {
                socket.getOutputStream().write(TestingDns.framed(query.toWire()));
                assertThat(TestingDns.read(new DataInputStream(socket.getInputStream()))
                                .isForLater())
                        .isFalse();
            }
        }
        await().until(() -> at.dns().tcpOnce(v4).isForLater());
    }
}
