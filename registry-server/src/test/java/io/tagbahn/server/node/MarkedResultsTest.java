// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** How each interface translates the mark of a result after a crash. */
@Tag("extended")
class MarkedResultsTest {

    @TempDir
    private Path folder;

    private Node node;
    private TestingWeb web;
    private TestingDns dns;
    private TestingConsul consul;

    @BeforeEach
    void start() {
        start("30s", Duration.ZERO);
    }

    private void start(String recovery, Duration downtime) {
        Map<String, String> settings = new HashMap<>(TestingConsul.SETTINGS);
        settings.put("node.drain", "0s");
        settings.putAll(Map.of("dns.listen", "127.0.0.1:0", "dns.ttl", "30s", "lease.default", recovery));
        settings.putAll(Map.of("compat.eureka", "true", "compat.eureka-warm-up", "0s"));
        node = TestNodes.start(
                folder, settings, System::nanoTime, () -> Instant.now().plus(downtime));
        web = new TestingWeb(node.httpAddress().orElseThrow());
        dns = new TestingDns(node.dnsAddress().orElseThrow());
        consul = TestingConsul.of(node);
        await().until(() -> consul.get("status/leader").status() == 200);
    }

    @AfterEach
    void kill() {
        dns.close();
        node.kill();
    }

    private void register(String service) {

        assertThat(web.put(
                                "/v1/instances/" + service + "-1",
                                "{'service': '%s', 'host': '10.0.0.1', 'port': 80, 'leaseMillis': 3600000, 'tags': ['urn:x:%s']}"
                                        .formatted(service, service))
                        .status())
                .isEqualTo(200);
    }

    private void crash(String recovery, Duration downtime) {

        register("cards");
        register("Wallet");
        await().ignoreException(NoSuchFileException.class)
                .until(() -> Files.readString(folder.resolve("lease-checkpoint"), StandardCharsets.ISO_8859_1)
                        .contains("Wallet-1"));
        kill();
        start(recovery, downtime);
    }

    private List<String> marks(String service) {
        return List.of(
                        "/v1/services/%s/instances",
                        "/v1/instances?service=%s", "/v1/query?all=%s", "/v1/matches?concept=urn:x:%s")
                .stream()
                .map(path -> web.get(path.formatted(service)))
                .map(answer -> answer.status() == 200
                        ? answer.json().path("degradedReason").asString("NONE")
                        : answer.response().body())
                .toList();
    }

    @Tag("slow")
    @Test
    void dnsAnswersBothAddressTypesOfAKnownServiceInAnyLetterCase() {
        crash("5m", Duration.ZERO);

        for (String name : List.of("cards.service.tagbahn.", "cards.service.consul.", "wallet.service.tagbahn.")) {
            assertThat(dns.udp(name, Type.A).answers())
                    .as(name)
                    .extracting(Record::getTTL)
                    .containsExactly(0L);
            TestingDns.Answer other = dns.udp(name, Type.AAAA);
            assertThat(other.code()).as(name).isEqualTo(Rcode.NOERROR);
            assertThat(other.answers()).isEmpty();
            assertThat(other.message().getSection(Section.AUTHORITY))
                    .extracting(Record::getTTL)
                    .containsExactly(0L);
        }
        assertThat(consul.get("catalog/services").status()).isEqualTo(200);
        assertThat(web.get("/eureka/apps").status()).isEqualTo(200);
    }

    @Test
    void emptyResultsAndListingsAreRefusedAfterTheLeasesWereLost() {
        crash("5m", Duration.ofMinutes(15));
        register("search");
        await().until(() ->
                consul.get("health/service/search").response().body().contains("search-1"));

        assertThat(web.get("/eureka/apps/search").status()).isEqualTo(200);
        assertThat(List.of(
                        "health/service/cards",
                        "catalog/service/cards",
                        "health/service/search?tag=v2",
                        "catalog/services"))
                .allSatisfy(path -> assertThat(consul.get(path).status()).isGreaterThanOrEqualTo(500));
        assertThat(List.of(
                        "/v1/services/cards/instances",
                        "/v1/services/search/instances?zone=b",
                        "/v1/matches?concept=urn:x:cards",
                        "/eureka/apps/cards",
                        "/eureka/vips/cards",
                        "/eureka/apps"))
                .allSatisfy(path -> assertThat(web.get(path).status()).isEqualTo(503));
        assertThat(List.of("cards.service.tagbahn.", "cards.service.consul.", "gone.node.consul."))
                .allSatisfy(name ->
                        assertThat(dns.udpOnce(dns.query(name, Type.A)).code()).isEqualTo(Rcode.SERVFAIL));
        assertThat(consul.get("agent/services").status())
                .as("tells a client to register again")
                .isEqualTo(200);
    }

    @Tag("slow")
    @Test
    void restoredLeaseMarksOnlyTheResultsThatHoldIt() {
        crash("1s", Duration.ZERO);
        register("cards");

        await().untilAsserted(() -> assertThat(marks("cards")).containsOnly("NONE"));
        assertThat(marks("Wallet")).containsOnly("EXPIRY_PAUSED");
        assertThat(web.get("/metrics").response().body())
                .contains("tagbahn_degraded{cause=\"restored_leases\"} 1", "tagbahn_degraded{cause=\"restart\"} 0");
        assertThat(dns.udp("cards.service.tagbahn.", Type.A).answers())
                .extracting(Record::getTTL)
                .containsExactly(30L);
        assertThat(dns.udp("Wallet.service.tagbahn.", Type.A).answers())
                .extracting(Record::getTTL)
                .containsExactly(0L);
        assertThat(consul.get("health/service/Wallet").header("x-consul-knownleader"))
                .isEqualTo("true");
    }
}
