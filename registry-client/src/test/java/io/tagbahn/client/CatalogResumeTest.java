// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.thrift.CatalogPage;
import io.tagbahn.thrift.CatalogQuery;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.InvalidArgument;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.transport.TSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readers that resume the catalog of real nodes. */
class CatalogResumeTest {

    private static final String DOWNLOADS = "tagbahn_catalog_downloads_total";
    private static final String RESUMPTIONS = "tagbahn_catalog_resumptions_total";

    private final HttpClient http = HttpClient.newHttpClient();

    private long metric(List<Node> nodes, String name) throws IOException, InterruptedException {
        long sum = 0;
        for (Node node : nodes) {
            URI uri = URI.create(
                    "http://127.0.0.1:" + node.httpAddress().orElseThrow().getPort() + "/metrics");
            String text = http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
            String sample = text.lines()
                    .filter(line -> line.startsWith(name + " "))
                    .findFirst()
                    .orElseThrow();
            sum += (long) Double.parseDouble(sample.substring(name.length()));
        }
        return sum;
    }

    @Test
    @Tag("extended")
    void rollingRestartCausesNoFullDownload(@TempDir Path folder) throws IOException, InterruptedException {
        Map<String, String> settings =
                Map.of("cluster.replicas", "2", "http.listen", "127.0.0.1:0", "limits.names-per-page", "200");
        try (RegistryCluster cluster = RegistryCluster.start(folder, 3, settings);
                RegistryClient providers = TestClients.connect(cluster.addresses());
                RegistryClient first = TestClients.connect(cluster.addresses());
                RegistryClient second = TestClients.connect(cluster.addresses())) {
            providers.register(
                    "prices",
                    "10.0.0.1:9",
                    IntStream.range(0, 1_000).mapToObj(i -> "urn:price:" + i).toArray(String[]::new));
            List<SemanticCopy> copies = Stream.of(providers, first, second)
                    .map(client -> SemanticCopy.of(client, List.of()))
                    .toList();
            SemanticIndex index = SemanticIndex.over(first, List.of());
            assertThat(TestShop.ports(index.discover("urn:price:1"))).containsExactly(9);
            copies.forEach(copy -> await().until(() -> copy.size() == 1_000));
            assertThat(metric(cluster.nodes(), DOWNLOADS)).isGreaterThanOrEqualTo(4);

            long resumptionsOnStopped = 0;
            for (int node = 0; node < 3; node++) {
                resumptionsOnStopped += metric(List.of(cluster.node(node)), RESUMPTIONS);
                long onOthers = metric(cluster.nodes(), DOWNLOADS) - metric(List.of(cluster.node(node)), DOWNLOADS);
                cluster.stop(node);
                String tag = "urn:release:" + node;
                providers.register("cards-" + node, "10.0.0.1:1", tag);
                int size = 1_001 + node;
                cluster.start(node);

                assertThat(TestShop.ports(index.discover(tag))).containsExactly(1);
                copies.forEach(copy -> await().untilAsserted(() -> {
                    SemanticAnswer answer = copy.discover(tag);
                    assertThat(TestShop.ports(answer)).containsExactly(1);
                    assertThat(answer.freshness().stale()).isFalse();
                    assertThat(copy.size()).isEqualTo(size);
                }));
                assertThat(metric(cluster.nodes(), DOWNLOADS)).isEqualTo(onOthers);
            }
            assertThat(resumptionsOnStopped + metric(cluster.nodes(), RESUMPTIONS))
                    .isGreaterThanOrEqualTo(4);
        }
    }

    @Test
    void stockClientResumesWithTheDocumentedDigests() throws TException {
        try (Node node = TestNodes.start();
                RegistryClient client = RegistryClient.connect(TestClients.patient(node));
                TSocket socket = new TSocket("127.0.0.1", node.address().getPort())) {
            client.register("cards", "10.0.0.1:1", "wallet", "courier");
            socket.open();
            Discovery.Client stock = new Discovery.Client(new TBinaryProtocol(socket));
            assertThat(stock.catalog(new CatalogQuery().setResumable(true).setToken("outdated"))
                            .isExpired())
                    .isTrue();

            CatalogPage equal = stock.catalog(resuming(HexFormat.of().parseHex("9878379adaf17041e8d44050873dba86")));
            assertThat(equal.getBuckets()).isEmpty();
            assertThat(equal.getAdded()).isEmpty();
            assertThat(equal.isReset()).isFalse();

            CatalogPage differing =
                    stock.catalog(resuming(HexFormat.of().parseHex("9878379adaf170410000000000000000")));
            assertThat(differing.getBuckets()).containsExactly(1);
            assertThat(differing.getAdded()).containsExactly("wallet");

            for (int bytes : List.of(0, 7, 9, 24, 65_536, 1 << 20)) {
                assertThatThrownBy(() -> stock.catalog(resuming(new byte[bytes])))
                        .isInstanceOf(InvalidArgument.class)
                        .hasFieldOrPropertyWithValue("field", "digests")
                        .hasMessageContainingAll("between 1 and 4096", "got " + bytes + " bytes");
            }
            assertThatThrownBy(() -> stock.catalog(resuming(new byte[8]).setToken(equal.getToken())))
                    .hasMessageContaining("cannot be combined with a token");
            assertThatThrownBy(() -> stock.catalog(resuming(new byte[8]).setResumable(false)))
                    .hasMessageContaining("if resumable is true");
        }
    }

    private static CatalogQuery resuming(byte[] digests) {
        return new CatalogQuery().setResumable(true).setDigests(digests);
    }
}
