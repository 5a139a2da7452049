// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.TagDiscoveryQuery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Type;

/** Cached reads through each interface, on a node that does not own the service name. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class StaleReadsTest {
    private static final int READS = 10;

    private TestingCluster cluster;
    private TestingWeb web;
    private String name;

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = new TestingCluster(
                folder, 1, Map.of("http.listen", "127.0.0.1:0", "dns.listen", "127.0.0.1:0", "dns.stale", "true"));
        cluster.start("a", "b");
        web = new TestingWeb(cluster.node("a").httpAddress().orElseThrow());
        name = IntStream.range(0, 100)
                .mapToObj(i -> "service-" + i)
                .filter(each -> !cluster.node("a").cluster().view().isOwnedHere(each))
                .findFirst()
                .orElseThrow();
        cluster.at("b")
                .register(new RegisterQuery(TestingCaller.instance("i", name, "10.0.0.1", 80), List.of("urn:x:card"))
                        .setLeaseMillis(Duration.ofHours(1).toMillis()));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private double metric(String counter) {
        Matcher series = Pattern.compile("(?m)^tagbahn_read_cache_" + counter + "\\S* (\\S+)$")
                .matcher(web.get("/metrics").response().body());
        assertThat(series.find()).isTrue();
        return Double.parseDouble(series.group(1));
    }

    /** Waits until the cache answers a series of reads with a number of confirmations in the given range. */
    private void awaitHits(Runnable read, double confirmationsMin, double confirmationsMax) {
        await().untilAsserted(() -> {
            double hits = metric("hits");
            double confirmations = metric("confirmations");
            IntStream.range(0, READS).forEach(i -> read.run());

            assertThat(metric("hits") - hits).isGreaterThanOrEqualTo(READS);
            assertThat(metric("confirmations") - confirmations).isBetween(confirmationsMin, confirmationsMax);
        });
    }

    private void get(String path) {
        assertThat(web.get(path).response().body()).contains("10.0.0.1");
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/services/NAME/instances?",
                "/v1/lookups?tag=NAME&",
                "/v1/matches?concept=urn:x:card&",
                "/v1/query?all=NAME&all=urn:x:card&"
            })
    void httpConfirmsEachReadUnlessItIsStale(String template) {
        String path = template.replace("NAME", name);
        awaitHits(() -> get(path + "stale=false"), READS, Double.MAX_VALUE);
        awaitHits(() -> get(path + "stale=true"), 0, READS - 1);
        assertThat(metric("bytes")).isPositive();
    }

    @Test
    void httpRejectsStaleWhereItHasNoMeaning() {
        assertThat(web.get("/v1/lookups?tag=a&stale=maybe").status()).isEqualTo(400);
        assertThat(web.get("/v1/instances?stale=true").status()).isEqualTo(400);
    }

    @Test
    void thriftReadsMayBeStale() {
        TagDiscoveryQuery query = new TagDiscoveryQuery(List.of(name)).setContext(new CallContext().setStale(true));
        awaitHits(() -> cluster.at("a").tagDiscoverResult(query), 0, READS - 1);
    }

    @Test
    void dnsReadsMayBeStale() {
        try (TestingDns dns = new TestingDns(cluster.node("a").dnsAddress().orElseThrow())) {
            awaitHits(
                    () -> assertThat(dns.udp(name + ".service.tagbahn.", Type.A).answers())
                            .hasSize(1),
                    0,
                    READS - 1);
        }
    }
}
