// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.AddressRange;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.router.tchannel.codec.ErrorCode;
import io.tagbahn.router.tchannel.codec.Frame;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.DiscoveryQuery;
import io.tagbahn.thrift.ServicePeer;
import io.tagbahn.thrift.TagDiscoveryQuery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.thrift.TBase;
import org.apache.thrift.TDeserializer;
import org.apache.thrift.TException;
import org.apache.thrift.TSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class HyperbahnEndpointsTest extends RouterFixture {

    private static final String ACCEPTED = "{\"connectionCount\":1}";

    private static byte[] services(String name, List<String> tags) {
        String list = tags.stream().map(tag -> '"' + tag + '"').collect(Collectors.joining(","));
        return Peer.bytes(
                "{\"services\":[{\"cost\":0,\"serviceName\":\"" + name + "\",\"serviceTags\":[" + list + "]}]}");
    }

    private static void update(Peer peer, String endpoint, String name, String... tags) throws IOException {
        peer.callHyperbahn("json", endpoint, services(name, List.of(tags)));
        assertThat(peer.readMessage().text()).isEqualTo(ACCEPTED);
    }

    private static <R extends TBase<?, ?>> R thrift(Peer peer, String method, TBase<?, ?> args, int code, R result)
            throws IOException, TException {
        peer.callHyperbahn("thrift", "Hyperbahn::" + method, new TSerializer().serialize(args));
        Peer.Message response = peer.readMessage();
        assertThat(response.response().code()).isEqualTo(code);
        assertThat(response.response().headers().get("as")).isEqualTo("thrift");
        new TDeserializer().deserialize(result, response.body());
        return result;
    }

    private static Discovery.discover_result discover(Peer peer, String name, int code) throws IOException, TException {
        var args = new Discovery.discover_args(new DiscoveryQuery(name));
        return thrift(peer, "discover", args, code, new Discovery.discover_result());
    }

    private static List<String> names(String prefix) {
        return registry.serviceNames(Optional.of(prefix), OptionalInt.empty(), Optional.empty())
                .names();
    }

    @Test
    void advertisedInstanceIsAnOrdinaryRegistrationAndReachableThroughAnotherRouter() throws Exception {
        Backend backend = closing(new Backend());
        backend.serve((peer, request) -> peer.respond(request, 0, request.body()));
        Peer instance = closing(Peer.open(router(), backend.hostPort()));
        Peer caller = caller(router());

        update(instance, "ad", "films", "urn:Film");

        assertThat(registry.discover("films").instances())
                .containsExactly(backend.as("films").withMetadata(Map.of("protocol", "tchannel")));
        ServicePeer found = discover(caller, "films", 0).getSuccess().getPeers().get(0);
        assertThat(found.getIp().getIpv4()).isEqualTo(0x7F000001);
        assertThat(found.getPort()).isEqualTo(backend.as("films").port());
        caller.call("urn:Film", "hello");
        assertThat(caller.readMessage().text()).isEqualTo("hello");

        update(instance, "unad", "films");

        assertThat(discover(caller, "urn:Film", 1).isSetNoPeersAvailable()).isTrue();
        await().until(() -> {
            caller.call("urn:Film", "");
            return caller.read() instanceof Frame.Failure failure && failure.code() == ErrorCode.DECLINED;
        });
    }

    @Test
    void instanceOfWeightZeroIsNeitherDiscoveredNorCalled() throws Exception {
        Backend backend = closing(new Backend());
        backend.serve((peer, request) -> peer.respond(request, 0, request.body()));
        update(closing(Peer.open(router(), backend.hostPort())), "ad", "canary");

        registry.setWeight(backend.as("canary").id(), OptionalInt.of(0), Optional.empty());

        Peer caller = caller(router());
        assertThat(discover(caller, "canary", 1).isSetNoPeersAvailable()).isTrue();
        caller.call("canary", "");
        assertThat(caller.read()).isInstanceOf(Frame.Failure.class);
    }

    @Test
    void parallelBatchesAccumulateAcrossRouters() throws IOException {
        String hostPort = closing(new Backend()).hostPort();
        List<Peer> peers = List.of(closing(Peer.open(router(), hostPort)), closing(Peer.open(router(), hostPort)));
        List<String> tags = IntStream.range(0, 1020).mapToObj(i -> "batch-" + i).toList();

        for (int round = 0; round < 10; round++) { // later rounds start from a tombstone
            for (int batch = 0; batch < 34; batch++) {
                peers.get(batch % 2)
                        .callHyperbahn("json", "ad", services("many", tags.subList(30 * batch, 30 * batch + 30)));
            }
            for (int batch = 0; batch < 34; batch++) {
                assertThat(peers.get(batch % 2).readMessage().text()).isEqualTo(ACCEPTED);
            }
            assertThat(Set.copyOf(names("batch-"))).isEqualTo(Set.copyOf(tags));
            update(peers.get(0), "unad", "many");
            assertThat(names("batch-")).isEmpty();
        }
    }

    @Test
    void instanceIsDeregisteredOnceItsPortRefusesButNotWhenOnlyItsConnectionCloses() throws IOException {
        Backend backend = closing(new Backend());
        try (Peer instance = Peer.open(router(), backend.hostPort())) {
            update(instance, "ad", "mortal");
        }

        backend.accept().expectSilence();
        assertThat(names("mortal")).hasSize(1);
        backend.close();
        await().until(() -> names("mortal").isEmpty());
    }

    @Test
    void lookupsListOnlyWhatStockClientsCanCall() throws Exception {
        Instance plain = registered("listed", "first").as("listed");
        register(Instance.of(plain.serviceName(), HostPort.parse("[::1]:" + plain.port())), "first", "second");
        register(plain.withId(new InstanceId("web")).withMetadata(Map.of("protocol", "h2")), "first");
        Peer caller = caller(router());

        var args = new Discovery.tagDiscover_args(new TagDiscoveryQuery(List.of("first", "second", "third")));
        var peers = thrift(caller, "tagDiscover", args, 0, new Discovery.tagDiscover_result())
                .getSuccess()
                .getPeers();
        assertThat(peers).containsOnlyKeys("first");
        assertThat(peers.get("first")).hasSize(1);
        assertThat(discover(caller, "", 1).isSetInvalidServiceName()).isTrue();

        caller.callHyperbahn("json", "serviceNames", Peer.bytes("null"));
        assertThat(caller.readMessage().text())
                .startsWith("{\"serviceNames\":[")
                .contains("\"listed\"", "\"second\"");
        caller.callHyperbahn("thrift", "Hyperbahn::serviceNames", new byte[] {0});
        var names = new Discovery.serviceNames_result();
        new TDeserializer().deserialize(names, caller.readMessage().body());
        assertThat(names.getSuccess().getServiceNames()).contains("listed", "second");
        caller.callHyperbahn("thrift", "Meta::health", new byte[] {0});
        assertThat(HexFormat.of().formatHex(caller.readMessage().body())).isEqualTo("0c0000020001010000");
    }

    @Test
    void badRequestsNameTheirFault() throws IOException {
        Peer peer = closing(Peer.open(router(), closing(new Backend()).hostPort()));
        Map<String, String> faults = Map.of(
                "{",
                "not valid JSON",
                "{}",
                "services: is missing",
                "{\"services\":[7]}",
                "services[0]: must be an object",
                "{\"services\":[{\"serviceTags\":[\"a\"]}]}",
                "services[0].serviceName",
                "{\"services\":[{\"serviceName\":\"hyperbahn\"}]}",
                "router's own",
                "{\"services\":[{\"serviceName\":\"a\",\"serviceTags\":[\"b\",\"<\"]}]}",
                "services[0].serviceTags[1]",
                "{\"services\":[" + "{},".repeat(JsonBodies.SERVICES_MAX) + "{}]}",
                "at most 1000",
                " ".repeat(2 * EndpointCall.REQUEST_BYTES_MAX),
                "at most 1048576 bytes");

        for (Map.Entry<String, String> fault : faults.entrySet()) {
            int id = peer.callHyperbahn("json", "ad", Peer.bytes(fault.getKey()));
            peer.expectError(id, ErrorCode.BAD_REQUEST, fault.getValue());
        }
        peer.expectError(peer.callHyperbahn("raw", "ad", new byte[0]), ErrorCode.BAD_REQUEST, "no raw endpoint 'ad'");
        int id = peer.callHyperbahn("thrift", "Hyperbahn::discover", new byte[] {12, 0, 1, 11, 0, 1, 127, 0, 0, 0});
        peer.expectError(id, ErrorCode.BAD_REQUEST, "not a valid Thrift struct");
        update(peer, "ad", "");
    }

    @Test
    void mutatedBodiesAreParsedOrRejectedAsInvalid() throws TException {
        long seed = Long.getLong("seed", 22);
        Random random = new Random(seed);
        byte[] thrift =
                new TSerializer().serialize(new Discovery.tagDiscover_args(new TagDiscoveryQuery(List.of("a", "b"))));
        byte[] json = services("name", List.of("urn:a", "<urn:a> a <urn:b>"));
        for (int round = 0; round < 10_000; round++) {
            byte[] body = (round % 2 == 0 ? json : thrift).clone();
            for (int left = 1 + random.nextInt(3); left > 0; left--) {
                body[random.nextInt(body.length)] =
                        random.nextBoolean() ? body[random.nextInt(body.length)] : (byte) random.nextInt();
            }
            try {
                assertThat(
                                round % 2 == 0
                                        ? JsonBodies.services(body)
                                        : ThriftBodies.query(body, new TagDiscoveryQuery()))
                        .isNotNull();
            } catch (RuntimeException e) {
                assertThat(e).as("seed %d, round %d", seed, round).isInstanceOf(InvalidArgument.class);
            }
        }
    }

    @Test
    void onlyTheConnectionsOwnAddressMayBeAdvertisedUnlessConfigured() throws IOException {
        String other = "127.0.0.2:" + closing(new Backend()).as("unused").port();
        InetSocketAddress strict = router();
        Map<String, String> claims =
                Map.of(other, "--tchannel-any-address", "0.0.0.0:0", "listens on", "localhost:1", "own IP");

        for (Map.Entry<String, String> claim : claims.entrySet()) {
            Peer peer = closing(Peer.open(strict, claim.getKey()));
            for (String endpoint : List.of("ad", "unad")) {
                int id = peer.callHyperbahn("json", endpoint, services("claimed", List.of()));
                peer.expectError(id, ErrorCode.BAD_REQUEST, claim.getValue());
            }
        }
        assertThat(names("claimed")).isEmpty();
    }

    /** Opens no socket. */
    @Test
    void beyondTheLoopbackOnlyListedNetworksAreAdmitted() throws IOException {
        InetSocketAddress wildcard = new InetSocketAddress(0);
        List<AddressRange> allowed = List.of(AddressRange.parse("192.0.2.0/24"));
        TChannelConfig config = new TChannelConfig(wildcard, allowed, true, PATIENCE, TChannelConfig.Limits.DEFAULTS);
        InetAddress inside = InetAddress.getByName("192.0.2.1");

        assertThatThrownBy(() -> TChannelConfig.on(wildcard)).hasMessageContaining("--tchannel-allow");
        assertThat(config.admits(inside)).isTrue();
        assertThat(config.admits(InetAddress.getByName("198.51.100.1"))).isFalse();
        assertThat(config.advertisable("192.0.2.9:1", inside)).hasToString("192.0.2.9:1");
        assertThatThrownBy(() -> config.advertisable("198.51.100.1:1", inside)).hasMessageContaining("outside");
        assertThatThrownBy(() -> config.advertisable("127.0.0.1:1", inside)).hasMessageContaining("outside");
    }

    @Test
    void advertisementsAndLookupsStayInTheRoutersNamespace() throws Exception {
        registry.namespaces().put(new NamespaceInfo(new Namespace("staging"), List.of()));
        RegistryClient staging = registry.inNamespace("staging");
        InetSocketAddress router = closing(Router.start(
                        staging,
                        RouterConfig.defaults(),
                        List.of(TChannelListener.factory(TChannelConfig.on(ANY_PORT)))))
                .address(TChannelListener.PROTOCOL);
        Backend backend = closing(new Backend());

        update(closing(Peer.open(router, backend.hostPort())), "ad", "staged");

        assertThat(staging.discover("staged").instances()).hasSize(1);
        assertThat(names("staged")).isEmpty();
        assertThat(discover(caller(router), "staged", 0).getSuccess().getPeers())
                .hasSize(1);
    }
}
