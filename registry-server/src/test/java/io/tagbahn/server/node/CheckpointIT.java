// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.thrift.HeartbeatQuery;
import io.tagbahn.thrift.LeaseRef;
import io.tagbahn.thrift.ServicePeer;
import io.tagbahn.thrift.TagDiscoveryQuery;
import io.tagbahn.thrift.TagDiscoveryResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;
import tools.jackson.databind.JsonNode;

/** Restarts a node's process, and reads all its instances over every interface. An instance's port is its number. */
@Tag("slow")
class CheckpointIT {

    private static final int INSTANCES = 10_000;
    private static final int SERVICES = 100;

    @TempDir
    private Path folder;

    private final Map<Integer, LeaseRef> live = new ConcurrentHashMap<>();

    private record Answer(String via, List<Integer> ports, boolean marked) {}

    private SmallHeapNode start() throws IOException {
        return new SmallHeapNode(
                folder, 256, "compat.consul=true", "dns.listen=127.0.0.1:0", "node.drain=0s", "lease.default=10m");
    }

    private static String service(int number) {
        return "service-" + number % SERVICES;
    }

    private void register(TestingCaller caller, int number) {
        String id = "instance-" + number;
        long generation = caller.register(instance(id, service(number), "10.0.0.1", number))
                .getGeneration();
        live.put(number, new LeaseRef(id, generation));
    }

    /** Deregisters one instance of each service. */
    private void deregister(TestingCaller caller, int first) {
        for (int number = first; number < first + SERVICES; number++) {
            caller.deregister(Objects.requireNonNull(live.remove(number)).getInstanceId(), 0);
        }
    }

    @Test
    void noInterfaceLacksAnInstanceOrHoldsADeregisteredOneUnmarked() throws IOException {
        try (SmallHeapNode node = start();
                TestingCaller caller = new TestingCaller(node.address()).retrying()) {
            IntStream.rangeClosed(1, INSTANCES).parallel().forEach(number -> register(caller, number));
            deregister(caller, 1);
            node.stop();
        }
        try (SmallHeapNode node = start();
                TestingCaller caller = new TestingCaller(node.address()).retrying()) {
            assertAnswers(node, caller, false);

            register(caller, INSTANCES + 1);
            Path checkpoint = folder.resolve("data/lease-checkpoint");
            await().until(() ->
                    Files.readString(checkpoint, StandardCharsets.ISO_8859_1).contains("instance-" + (INSTANCES + 1)));
            deregister(caller, 1 + SERVICES);
        } // kill -9
        try (SmallHeapNode node = start();
                TestingCaller caller = new TestingCaller(node.address()).retrying()) {
            assertAnswers(node, caller, true);
        }
    }

    private void assertAnswers(SmallHeapNode node, TestingCaller caller, boolean crashed) {
        try (TestingDns dns = new TestingDns(node.dnsAddress())) {
            for (int i = 0; i < SERVICES; i++) {
                String service = service(i);
                List<Integer> expected = live.keySet().stream()
                        .filter(number -> service(number).equals(service))
                        .toList();
                for (Answer answer : List.of(
                        overThrift(caller, service),
                        overHttp(node.web(), service),
                        overDns(dns, service + ".service.tagbahn."))) {
                    assertThat(answer.marked())
                            .as("%s of %s is marked", answer.via(), service)
                            .isEqualTo(crashed);
                    assertThat(answer.ports()).as(answer.via()).containsAll(expected);
                    if (!answer.marked()) {
                        assertThat(answer.ports()).as(answer.via()).hasSameSizeAs(expected);
                    }
                }
                // Consul's API has no field for the mark.
                List<Integer> listed = overConsul(node.web(), service);
                assertThat(listed).containsAll(expected);
                if (!crashed) {
                    assertThat(listed).hasSameSizeAs(expected);
                }
                // The records of this domain are never cached.
                assertThat(overDns(dns, service + ".service.consul.").ports()).containsAll(expected);
            }
        }
        assertThat(caller.heartbeat(new HeartbeatQuery(List.copyOf(live.values())))
                        .getUnknown())
                .isEmpty();
    }

    private static Answer overThrift(TestingCaller caller, String service) {
        TagDiscoveryResult result = caller.tagDiscoverResult(new TagDiscoveryQuery(List.of(service)));
        List<ServicePeer> peers = Objects.requireNonNull(result.getPeers().get(service));
        return new Answer("Thrift", peers.stream().map(ServicePeer::getPort).toList(), result.isDegraded());
    }

    private static Answer overHttp(TestingWeb web, String service) {
        JsonNode result = web.get("/v1/services/" + service + "/instances").json();
        return new Answer(
                "HTTP",
                ports(result.findValues("port")),
                result.path("degraded").asBoolean());
    }

    /** Consul's API refuses reads until the node has listed its records. */
    private static List<Integer> overConsul(TestingWeb web, String service) {
        TestingWeb.Answer answer =
                await().until(() -> web.get("/v1/health/service/" + service), each -> !each.isRetryable());
        assertThat(answer.header("x-consul-knownleader")).isEqualTo("true");
        return ports(answer.json().findValues("Port"));
    }

    private static Answer overDns(TestingDns dns, String name) {
        List<SRVRecord> records = dns.tcp(name, Type.SRV).answers().stream()
                .map(SRVRecord.class::cast)
                .toList();
        return new Answer(
                name,
                records.stream().map(SRVRecord::getPort).toList(),
                records.stream().allMatch(record -> record.getTTL() == 0));
    }

    private static List<Integer> ports(List<JsonNode> values) {
        return values.stream().map(JsonNode::asInt).toList();
    }
}
