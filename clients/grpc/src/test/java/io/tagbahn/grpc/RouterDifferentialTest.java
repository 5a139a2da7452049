// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.grpc.ScriptedService.Call;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.router.http.HttpConfig;
import io.tagbahn.router.http.HttpListener;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes the same calls with grpc-java once directly and once through the router. Try another seed with
 * {@code -Ddifferential.seed=N}, and make more calls and restarts with {@code -Ddifferential.exchanges=N}.
 */
class RouterDifferentialTest {

    private static final long SEED = Long.getLong("differential.seed", 1);
    private static final int EXCHANGES = Integer.getInteger("differential.exchanges", 25);
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private static final AtomicInteger services = new AtomicInteger();
    private static RegistryCluster cluster;
    private static RegistryClient registry;
    private static Router router;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = RegistryCluster.start(folder, 1);
        registry = TestClients.connect(cluster.addresses());
        router =
                Router.start(registry, RouterConfig.defaults(), List.of(HttpListener.factory(HttpConfig.on(ANY_PORT))));
    }

    @AfterAll
    static void stop() {
        router.close();
        registry.close();
        cluster.close();
    }

    /** A registered server. */
    private static final class Backend implements AutoCloseable {
        final ScriptedService service = new ScriptedService();
        final Server server;
        final Registration registration;

        Backend(String name, UnaryOperator<NettyServerBuilder> settings) throws IOException {
            server = settings.apply(NettyServerBuilder.forAddress(ANY_PORT))
                    .directExecutor()
                    .addService(service.definition())
                    .build()
                    .start();
            registration = registry.register(name, "127.0.0.1:" + server.getPort());
        }

        @Override
        public void close() {
            server.shutdownNow();
            registration.close();
        }
    }

    private interface Scenario {
        Object run(Channel channel, Backend backend) throws Exception;
    }

    private static ManagedChannel channel(int port, String service) {
        return Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
                .overrideAuthority(service + ".service.tagbahn")
                .build();
    }

    /** Returns the result of a scenario, after checking that the router makes no difference to it. */
    private static Object compare(UnaryOperator<NettyServerBuilder> settings, Scenario scenario) throws Exception {
        String name = "service-" + services.incrementAndGet();
        List<Object> results = new ArrayList<>();
        for (boolean routed : List.of(true, false)) {
            try (Backend backend = new Backend(name, settings)) {
                ManagedChannel channel =
                        channel(routed ? router.address("http").getPort() : backend.server.getPort(), name);
                try {
                    results.add(scenario.run(channel, backend));
                } finally {
                    channel.shutdownNow();
                }
            }
        }
        assertThat(results.get(0)).as("seed %d", SEED).isEqualTo(results.get(1));
        return results.get(0);
    }

    private static Object compare(Scenario scenario) throws Exception {
        return compare(UnaryOperator.identity(), scenario);
    }

    private static CallOptions patient() {
        return CallOptions.DEFAULT.withDeadlineAfter(PATIENCE.toSeconds(), SECONDS);
    }

    /** Returns a call that the server has started to answer. */
    private static Call open(Channel channel) {
        Call call = new Call(channel, patient(), new Metadata()).send("hello");
        call.firstMessage.join();
        return call;
    }

    private static Status.Code code(Call call) {
        return call.status.join().getCode();
    }

    private static Status.Code finish(Call call) {
        call.finish();
        return code(call);
    }

    @Test
    void seededCallsCarryTheSameMetadataMessagesAndStatuses() throws Exception {
        compare((channel, backend) -> {
            Random random = new Random(SEED);
            List<List<String>> transcripts = new ArrayList<>();
            for (int i = 0; i < EXCHANGES; i++) {
                Metadata headers = new Metadata();
                if (random.nextBoolean()) {
                    headers.put(ScriptedService.CODE, Integer.toString(1 + random.nextInt(16)));
                }
                for (int values = random.nextInt(3); values > 0; values--) {
                    headers.put(ScriptedService.BINARY, bytes(random, random.nextInt(200)));
                }
                Call call = new Call(
                        channel, random.nextBoolean() ? patient() : patient().withCompression("gzip"), headers);
                for (int messages = random.nextInt(4); messages > 0; messages--) {
                    call.send(new String(bytes(random, (1 << random.nextInt(19)) - 1), ISO_8859_1));
                }
                transcripts.add(call.finish());
            }
            return transcripts;
        });
    }

    private static byte[] bytes(Random random, int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void cancellationsAndDeadlinesReachTheServerAndSpareOtherCalls() throws Exception {
        Object result = compare((channel, backend) -> {
            Call bystander = open(channel);
            for (int i = 0; i < 250; i++) {
                open(channel).stream.cancel("enough", null);
            }
            boolean noticed = backend.service.cancelled.tryAcquire(250, PATIENCE.toSeconds(), SECONDS);
            List<Call> late = Stream.generate(() ->
                            new Call(channel, CallOptions.DEFAULT.withDeadlineAfter(200, MILLISECONDS), new Metadata()))
                    .limit(250)
                    .toList();
            return List.of(
                    noticed,
                    late.stream().map(RouterDifferentialTest::code).distinct().toList(),
                    finish(bystander));
        });

        assertThat(result).isEqualTo(List.of(true, List.of(Status.Code.DEADLINE_EXCEEDED), Status.Code.OK));
    }

    @Test
    void aThousandOpenStreamsLeaveRoomForAnotherCall() throws Exception {
        Object result = compare((channel, backend) -> {
            Stream.generate(() -> new Call(channel, patient(), new Metadata()).send("hello"))
                    .limit(1_000)
                    .toList()
                    .forEach(call -> call.firstMessage.join());
            return finish(open(channel));
        });

        assertThat(result).isEqualTo(Status.Code.OK);
    }

    @Test
    void metadataAboveTheServersLimitFailsOnlyItsCall() throws Exception {
        Object result = compare((channel, backend) -> {
            Call bystander = open(channel);
            Metadata large = new Metadata();
            large.put(ScriptedService.BINARY, new byte[9_000]);
            List<Boolean> failed = IntStream.range(0, 10)
                    .mapToObj(i -> finish(new Call(channel, patient(), large).send("hello")) != Status.Code.OK)
                    .distinct()
                    .toList();
            return List.of(failed, finish(bystander));
        });

        assertThat(result).isEqualTo(List.of(List.of(true), Status.Code.OK));
    }

    @Test
    void openStreamSurvivesAGracefulShutdown() throws Exception {
        Object result = compare((channel, backend) -> {
            Call call = open(channel);
            backend.server.shutdown();
            return List.of(finish(call.send("more")), backend.server.awaitTermination(PATIENCE.toSeconds(), SECONDS));
        });

        assertThat(result).isEqualTo(List.of(Status.Code.OK, true));
    }

    @Test
    void streamOfALostConnectionIsUnavailable() throws Exception {
        Object result = compare(
                // At the end of the grace period, the server closes the socket.
                server -> server.maxConnectionAge(1, SECONDS).maxConnectionAgeGrace(1, MILLISECONDS),
                (channel, backend) -> code(new Call(channel, patient(), new Metadata()).send("hello")));

        assertThat(result).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void noCallFailsWhileTheServerRenewsItsConnections() throws Exception {
        Object failures = compare(server -> server.maxConnectionAge(1, SECONDS), (channel, backend) -> {
            Load load = new Load(channel);
            // The load must outlast a connection, which the server ends after a second.
            await().during(Duration.ofMillis(1_500)).until(() -> load.calls.get() > 100);
            return load.stop();
        });

        assertThat(failures).isEqualTo(List.of());
    }

    @Test
    void noCallFailsOrRunsTwiceDuringRollingRestarts() throws Exception {
        List<Backend> backends = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            backends.add(new Backend("rolling", UnaryOperator.identity()));
        }
        ManagedChannel channel = channel(router.address("http").getPort(), "rolling");
        try {
            Load load = new Load(channel);
            for (int i = 0; i < EXCHANGES / 5; i++) {
                Backend next = new Backend("rolling", UnaryOperator.identity());
                backends.add(next);
                await().until(() -> next.service.completed.get() > 0);
                // The harder order: the server stops while the router still lists it.
                Backend old = backends.get(i);
                assertThat(old.server.shutdown().awaitTermination(PATIENCE.toSeconds(), SECONDS))
                        .isTrue();
                old.registration.close();
            }

            assertThat(load.stop()).isEmpty();
            assertThat(load.calls)
                    .hasValue(backends.stream()
                            .mapToInt(backend -> backend.service.completed.get())
                            .sum());
        } finally {
            channel.shutdownNow();
            backends.forEach(Backend::close);
        }
    }

    /** Calls from several threads without a pause. Some messages are too large for the router to replay. */
    private static final class Load {
        final AtomicInteger calls = new AtomicInteger();
        private final Queue<String> failures = new ConcurrentLinkedQueue<>();
        private final List<Thread> threads;
        private volatile boolean stopped;

        Load(Channel channel) {
            threads = Stream.generate(() -> new Thread(() -> call(channel)))
                    .limit(16)
                    .toList();
            threads.forEach(Thread::start);
        }

        private void call(Channel channel) {
            while (!stopped && failures.size() < 100) {
                String message = "x".repeat(calls.incrementAndGet() % 10 == 0 ? 100_000 : 100);
                Call call = new Call(channel, patient(), new Metadata()).send(message);
                if (finish(call) != Status.Code.OK) {
                    failures.add(call.status.join().toString());
                }
            }
        }

        List<String> stop() throws InterruptedException {
            stopped = true;
            for (Thread thread : threads) {
                thread.join();
            }
            return List.copyOf(failures);
        }
    }
}
