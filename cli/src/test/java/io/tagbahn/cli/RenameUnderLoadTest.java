// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistrationListener;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.ServiceName;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renames concepts while calls pass through a router, DNS and a {@link Caller}, all with the tokens of teams. */
@Tag("slow")
final class RenameUnderLoadTest {

    private static final String NS = "https://shop.example/ns#";
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final int CALLS_PER_STEP = 100;

    private final List<HttpServer> backends = new ArrayList<>();
    private final List<Registration> registrations = new ArrayList<>();
    private final List<Registration> lost = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final List<Load> loads = new ArrayList<>();

    /** Calls that follow each other until the test ends, or until one fails or reaches another service than cards. */
    private record Load(AtomicInteger calls, Future<?> end) {}

    @AfterEach
    void stop() {
        threads.shutdownNow();
        backends.forEach(backend -> backend.stop(0));
    }

    @Test
    void noCallFailsOrStraysAndNoLeaseIsLost(@TempDir Path folder) throws Exception {
        try (TestingShop shop =
                new TestingShop(folder, Map.of("dns.listen", "127.0.0.1:0", "access.anonymous", "read"))) {
            shop.put("shop", "payment:\ncard-payment: {is-a: payment}\nvoucher-payment: {is-a: payment}");
            RegistryClient cards = shop.client(shop.token("register name=cards concept=card-payment"), LEASE);
            RegistryClient vouchers = shop.client(shop.token("register name=vouchers concept=payment"), LEASE);
            serve(cards, "cards", "card-payment", 200);
            serve(vouchers, "vouchers", "voucher-payment", 202);
            String reader = shop.token("read concept=payment");
            String router = shop.route(reader, """
                    routes:
                      - {match: {prefix: /card}, to: {concept: card-payment}}
                      - {to: {query: {all: [payment], not: [voucher-payment]}}}
                    """).http();
            InstanceQuery query = InstanceQuery.builder()
                    .all("payment")
                    .not("voucher-payment")
                    .build();
            try (Caller caller = Caller.of(shop.client(reader, LEASE), CallTarget.query(query))) {
                load(() -> shop.get(router + "/card"));
                load(() -> shop.get(router + "/other"));
                load(() -> caller.call(
                        PATIENCE, Idempotency.NOT_IDEMPOTENT, host -> shop.get("http://" + host.address())));
                loadThroughDns(shop, "card-payment");
                awaitCallsAndRenew(cards, vouchers);

                shop.put("shop", """
                        payment:
                        credit-payment: {is-a: payment, was: [card-payment]}
                        coupon-payment: {is-a: payment, was: [voucher-payment]}
                        """);
                loadThroughDns(shop, "credit-payment");
                awaitCallsAndRenew(cards, vouchers);

                registrations.get(0).updateTags(NS + "credit-payment");
                awaitCallsAndRenew(cards, vouchers);

                // Too early: vouchers and both queries still use this former name.
                shop.put(
                        "shop",
                        "payment:\ncredit-payment: {is-a: payment, was: [card-payment]}\ncoupon-payment: {is-a: payment, services: vouchers}");
                awaitCallsAndRenew(cards, vouchers);

                stopped.set(true);
                for (Load load : loads) {
                    load.end().get();
                }
            }
            assertThat(lost).isEmpty();
        }
    }

    /** @param status of every response, which tells a caller which service it has reached */
    private void serve(RegistryClient team, String service, String concept, int status) throws IOException {
        HttpServer backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.createContext("/", exchange -> {
            exchange.sendResponseHeaders(status, -1);
            exchange.close();
        });
        backend.start();
        backends.add(backend);
        registrations.add(team.register(
                Instance.of(
                        new ServiceName(service),
                        HostPort.parse("127.0.0.1:" + backend.getAddress().getPort())),
                List.of(io.tagbahn.model.Tag.parse(NS + concept)),
                new RegistrationListener() {
                    @Override
                    public void onLost(Registration registration) {
                        lost.add(registration);
                    }
                }));
    }

    private void load(Callable<String> call) {
        AtomicInteger calls = new AtomicInteger();
        loads.add(new Load(calls, threads.submit(() -> {
            while (!stopped.get()) {
                assertThat(call.call()).startsWith("200");
                calls.incrementAndGet();
            }
            return calls;
        })));
    }

    /** Renews by hand as well, so that a denied heartbeat fails the test without a lease having to run out. */
    private void awaitCallsAndRenew(RegistryClient... teams) throws Exception {
        loads.forEach(load -> load.calls().set(0));
        for (Load load : loads) {
            await().until(() ->
                    load.calls().get() >= CALLS_PER_STEP || load.end().isDone());
            if (load.end().isDone()) {
                load.end().get();
            }
        }
        for (int i = 0; i < teams.length; i++) {
            Registration registration = registrations.get(i);
            LeaseRef lease = new LeaseRef(
                    registration.id(), registration.grant().orElseThrow().generation());
            assertThat(teams[i].heartbeat(List.of(lease)).unknown()).isEmpty();
        }
    }

    private void loadThroughDns(TestingShop shop, String concept) {
        load(() -> shop.get("http://127.0.0.1:" + portInDns(shop.node().dnsPort(), concept + ".concept.tagbahn.")));
    }

    /** Returns the port in the only SRV record of a name. */
    private static int portInDns(int dnsPort, String name) throws IOException {
        ByteBuffer query = ByteBuffer.allocate(512).put(HexFormat.of().parseHex("000101000001000000000000"));
        for (String label : name.split("\\.", -1)) {
            query.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        query.put(HexFormat.of().parseHex("00210001"));
        ByteBuffer response = ByteBuffer.allocate(512);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.send(new DatagramPacket(query.array(), query.position(), InetAddress.getLoopbackAddress(), dnsPort));
            socket.receive(new DatagramPacket(response.array(), response.capacity()));
        }
        assertThat(response.getShort(6)).as("answers for %s", name).isEqualTo((short) 1);
        // After the question come a compressed name, type, class, TTL, length, priority and weight.
        return Short.toUnsignedInt(response.getShort(query.position() + 16));
    }
}
