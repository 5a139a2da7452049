// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** What DNS answers if instances may be missing. */
@Tag("extended")
final class IncompleteDnsTest {

    private static final String SHOP = "https://shop.example/ns";
    private static final String PAYMENT = "payment.concept.tagbahn.";
    private static final Map<String, String> SETTINGS = Map.of("dns.listen", "127.0.0.1:0", "dns.ttl", "30s");

    private static String kindOwnedBy(TestingCaller caller, String node) {
        return IntStream.range(0, 64)
                .mapToObj(i -> SHOP + "#kind" + i)
                .filter(kind -> caller.owners(kind).equals(List.of(node)))
                .findFirst()
                .orElseThrow();
    }

    private static TestingCaller startWithAnInstanceOnEachNode(TestingCluster cluster, int nearWeight) {
        cluster.startAndSettle("n1", "n2");
        TestingCaller caller = cluster.at("n1");
        StringBuilder taxonomy = new StringBuilder("@prefix : <" + SHOP + "#> .\n");
        IntStream.range(0, 64)
                .forEach(i -> taxonomy.append(
                        ":kind" + i + " <http://www.w3.org/2000/01/rdf-schema#subClassOf> :payment .\n"));
        caller.putOntology(SHOP, taxonomy.toString());
        caller.register(instance("near", "cards", "10.0.0.1", 80).setWeight(nearWeight), kindOwnedBy(caller, "n1"));
        caller.register(instance("far", "wallet", "fd00::2", 80), kindOwnedBy(caller, "n2"));
        return caller;
    }

    @Tag("slow")
    @Test
    void incompleteResultWithOnlyWeightZeroFailsInsteadOfBeingEmpty(@TempDir Path folder) {
        try (TestingCluster cluster = new TestingCluster(folder, 1, SETTINGS)) {
            startWithAnInstanceOnEachNode(cluster, 0);
            try (TestingDns dns = new TestingDns(cluster.node("n1").dnsAddress().orElseThrow())) {
                assertThat(dns.udp(PAYMENT, Type.SRV).answers()).hasSize(1);

                cluster.silence("n2");

                assertThat(dns.udpOnce(dns.query(PAYMENT, Type.SRV)).code()).isEqualTo(Rcode.SERVFAIL);
            }
        }
    }

    @Test
    void incompleteAnswerIsNotCachedAndDeniesNoName(@TempDir Path folder) {
        try (TestingCluster cluster = new TestingCluster(folder, 1, SETTINGS)) {
            TestingCaller caller = startWithAnInstanceOnEachNode(cluster, 100);
            String unknown = IncompleteResultsTest.nameOwnedBy(caller, "n1") + ".service.tagbahn.";
            try (TestingDns dns = new TestingDns(cluster.node("n1").dnsAddress().orElseThrow())) {
                assertThat(dns.udp(PAYMENT, Type.SRV).answers())
                        .extracting(Record::getTTL)
                        .containsExactly(30L, 30L);
                assertThat(dns.udp(unknown, Type.A).code()).isEqualTo(Rcode.NXDOMAIN);

                cluster.silence("n2");

                TestingDns.Answer partial = dns.udp(PAYMENT, Type.SRV);
                assertThat(partial.answers()).extracting(Record::getTTL).containsExactly(0L);
                assertThat(partial.additional()).extracting(Record::getTTL).containsExactly(0L);
                assertThat(dns.udp(PAYMENT, Type.AAAA).code()).isEqualTo(Rcode.NOERROR);
                // The silent node may have the name in another letter case.
                await().until(() -> dns.udpOnce(dns.query(unknown, Type.A)).code() == Rcode.SERVFAIL);
            }
        }
    }
}
