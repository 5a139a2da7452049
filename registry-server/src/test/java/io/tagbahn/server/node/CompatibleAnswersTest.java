// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.Type;

/** Consul's filters on unset fields, aliases in DNS, and Eureka's statuses, as the original servers treat them. */
@Tag("extended")
final class CompatibleAnswersTest {

    private static Node node;
    private static TestingConsul consul;
    private static TestingDns dns;

    @BeforeAll
    static void start(@TempDir Path folder) {
        Map<String, String> settings = new HashMap<>(TestingConsul.SETTINGS);
        settings.putAll(Map.of(
                "dns.listen", "127.0.0.1:0",
                "compat.eureka", "true"));
        node = TestNodes.start(folder, settings);
        consul = TestingConsul.of(node);
        dns = new TestingDns(node.dnsAddress().orElseThrow());
        consul.register("{'Name':'ledger','Address':'10.0.0.7','Port':80,'Check':{'TTL':'1h','Status':'passing'}}");
        await().until(() -> consul.ids("ledger").size() == 1);
    }

    @AfterAll
    static void stop() {
        dns.close();
        node.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            health/service/ledger | Service.Connect.Native == false                       | true
            health/service/ledger | Service.Connect.Native != false                       | false
            health/service/ledger | Service.Proxy.DestinationServiceName == ""            | true
            health/service/ledger | Service.Proxy.DestinationServiceName == ledger        | false
            health/service/ledger | Service.Proxy.Upstreams is empty                      | true
            health/service/ledger | Service.Proxy.Upstreams.MeshGateway.Mode == local     | false
            health/service/ledger | Service.Proxy.TransparentProxy.OutboundListenerPort == 0 | true
            health/service/ledger | Service.SocketPath == "" and Node.ID == ""            | true
            health/service/ledger | Service.TaggedAddresses.wan.Port == 0                 | false
            health/service/ledger | Service.Namespace == default                          | true
            health/service/ledger | Node.PeerName == "" and Checks.ExposedPort == 0       | true
            catalog/service/ledger | ServiceConnect.Native == false and PeerName == ""    | true
            catalog/services      | ServiceProxy.Mode == transparent                      | false
            catalog/nodes         | Partition == ""                                       | true
            health/checks/ledger  | PeerName == ""                                        | true
            agent/services        | Proxy.Expose.Paths is empty                           | true
            agent/checks          | ExposedPort != 0                                      | false
            """)
    void filterSeesTheZeroValueOfAnUnsetField(String path, String filter, boolean matches) {
        assertThat(consul.json(path + "?filter=" + URLEncoder.encode(filter, StandardCharsets.UTF_8))
                        .isEmpty())
                .isEqualTo(!matches);
    }

    @Test
    void misspelledSelectorIsStillRefused() {
        assertThat(consul.get("health/service/ledger?filter=Service.Proxy.Destination==a")
                        .status())
                .isEqualTo(400);
    }

    private static void alias(String name, String address) {
        consul.register("{'Name':'%s','Address':'%s','Port':80}".formatted(name, address));
        await().until(() -> consul.ids(name).size() == 1);
    }

    private static List<String> answers(String name, int type) {
        return dns.udp(dns.query(name, type, 1_232)).answers().stream()
                .map(record -> record.getName() + " " + record.rdataToString())
                .toList();
    }

    @Test
    void aliasWithinTheServedDomainsIsFollowed() {
        alias("books", "ledger.service.consul");
        alias("accounts", "books.service.tagbahn");

        assertThat(answers("accounts.service.consul.", Type.A))
                .containsExactly(
                        "accounts.service.consul. books.service.tagbahn.",
                        "books.service.tagbahn. ledger.service.consul.",
                        "ledger.service.consul. 10.0.0.7");
        for (int type : List.of(Type.CNAME, Type.ANY, Type.AAAA)) {
            assertThat(answers("books.service.consul.", type))
                    .containsExactly("books.service.consul. ledger.service.consul.");
        }
    }

    @Tag("slow")
    @Test
    void chainOfAliasesEndsAtALoopAMissingNameOrItsLimit() {
        alias("ping", "pong.service.consul");
        alias("pong", "ping.service.consul");
        alias("dangling", "nothing.service.consul");
        IntStream.range(0, 10).forEach(link -> alias("link" + link, "link" + (link + 1) + ".service.consul"));

        assertThat(answers("PING.service.consul.", Type.A)).hasSize(2);
        assertThat(answers("dangling.service.consul.", Type.A)).hasSize(1);
        assertThat(answers("link0.service.consul.", Type.A)).hasSize(8);
    }

    @Test
    void dnsQueriesAreAnsweredAfterAHalfClose() throws Exception {
        byte[] query = dns.query("ledger.service.consul.", Type.A, 1_232).toWire();
        ByteBuffer queries = ByteBuffer.allocate(200 * (2 + query.length));
        while (queries.hasRemaining()) {
            queries.putShort((short) query.length).put(query);
        }
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                node.dnsAddress().orElseThrow().getPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(queries.array());
            socket.shutdownOutput();

            ByteBuffer responses = ByteBuffer.wrap(socket.getInputStream().readAllBytes());

            assertThat(responses.remaining()).isPositive().isEqualTo(200 * (2 + responses.getShort(0)));
        }
    }

    @Test
    void statusThatEurekaDoesNotDefineIsUnknown() {
        TestingEureka eureka = new TestingEureka(consul.web(), "", "");

        eureka.register("NAPPING", "a", ",'status':'ASLEEP','overriddenStatus':'DOZING'");

        await().until(() -> eureka.status("GET", "apps/NAPPING") == 200);
        assertThat(eureka.values("apps/NAPPING", "status")).containsExactly("UNKNOWN");
        assertThat(eureka.values("apps/NAPPING", "overriddenStatus")).containsExactly("UNKNOWN");
        assertThat(consul.ids("napping?passing")).isEmpty();
    }
}
