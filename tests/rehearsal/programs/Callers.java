// SPDX-License-Identifier: Apache-2.0

import static java.nio.charset.StandardCharsets.UTF_8;

import com.orbitz.consul.Consul;
import com.orbitz.consul.cache.ServiceHealthCache;
import com.orbitz.consul.model.health.Service;
import com.orbitz.consul.model.health.ServiceHealth;
import com.sun.net.httpserver.HttpServer;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.tagbahn.client.LeaseConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.client.TokenSource;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.grpc.TagbahnTarget;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Unreachable;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Three callers that share a JVM: the Java client, a gRPC channel and Orbitz's Consul client. Each answers
 * {@code /CALLER/TARGET} by calling an instance. The Java client also keeps instances of stock registered.
 */
public final class Callers {

    /** On a busy machine, a service can take longer than the default of one second. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final MethodDescriptor<String, String> WHO = MethodDescriptor.newBuilder(new Text(), new Text())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("Shop/who")
            .build();

    private Callers() {}

    /** Takes its port, the URL of Consul's API, and the addresses of stock. */
    public static void main(String[] args) throws IOException {
        Duration lease = Duration.ofSeconds(Long.parseLong(System.getenv("LEASE_SECONDS")));
        RegistryClientConfig config = RegistryClientConfig.defaults()
                .withRegistries(System.getenv("TAGBAHN_REGISTRY"))
                .withCaller("java")
                .withLease(LeaseConfig.defaults().withDuration(lease));
        Consul.Builder builder = Consul.builder()
                .withUrl(args[1])
                .withHeaders(Map.of("Tagbahn-Caller", "orbitz"))
                .withPing(false)
                .withReadTimeoutMillis(TIMEOUT.toMillis());
        if (System.getenv("TAGBAHN_TOKEN_FILE") != null) {
            Path token = Path.of(System.getenv("TAGBAHN_TOKEN_FILE"));
            config = config.withToken(TokenSource.file(token))
                    .withTls(TlsConfig.trusting(Path.of(System.getenv("TAGBAHN_TLS_CA"))));
            builder.withTokenAuth(Files.readString(token).strip());
        }
        RegistryClient registry = RegistryClient.connect(config);
        List.of(args).subList(2, args.length).forEach(address -> registerStock(registry, address));
        Consul consul = builder.build();

        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])), 0);
        serve(server, "/java/cards", java(registry, CallTarget.named("cards")));
        serve(server, "/java/payment", java(registry, CallTarget.concept("payment")));
        serve(server, "/grpc/cards", grpc("tagbahn:///cards"));
        serve(server, "/grpc/payment", grpc(TagbahnTarget.concept("payment")));
        serve(server, "/orbitz/cards", orbitz(consul, "cards"));
        serve(server, "/orbitz/payment", orbitz(consul, "payment"));
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
    }

    /** While all the programs start together, a cold JVM can miss the deadline of its first TLS handshakes. */
    private static void registerStock(RegistryClient registry, String address) {
        while (true) {
            try {
                registry.register("stock", address, System.getenv("STOCK_TAG"));
                return;
            } catch (OutcomeUnknown | Unreachable e) {
                System.err.println("registering again after " + e);
            }
        }
    }

    private static Callable<String> java(RegistryClient registry, CallTarget target) {
        Caller caller = Caller.of(registry, target, CallerConfig.defaults().withTimeout(TIMEOUT));
        return () -> caller.call(Idempotency.IDEMPOTENT, host -> get(host.address().toString()));
    }

    private static Callable<String> grpc(String target) {
        Channel channel = Grpc.newChannelBuilder(target, InsecureChannelCredentials.create())
                .defaultLoadBalancingPolicy("tagbahn_weighted")
                .build();
        return () -> ClientCalls.blockingUnaryCall(channel, WHO, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT), "");
    }

    private static Callable<String> orbitz(Consul consul, String service) {
        ServiceHealthCache cache = ServiceHealthCache.newCache(consul.healthClient(), service);
        cache.start();
        return () -> {
            List<ServiceHealth> passing = cache.getMap().values().asList();
            if (passing.isEmpty()) {
                throw new IOException("the cache has no instance of " + service);
            }
            int index = ThreadLocalRandom.current().nextInt(passing.size());
            Service instance = passing.get(index).getService();
            return get(instance.getAddress() + ":" + instance.getPort());
        };
    }

    private static String get(String address) throws IOException {
        try (InputStream body = URI.create("http://" + address + "/").toURL().openStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    private static void serve(HttpServer server, String path, Callable<String> call) {
        server.createContext(path, exchange -> {
            int status = 200;
            String body;
            try {
                body = call.call();
            } catch (Exception e) {
                status = 502;
                body = e.toString();
            }
            try (exchange) {
                exchange.sendResponseHeaders(status, 0);
                exchange.getResponseBody().write(body.getBytes(UTF_8));
            }
        });
    }

    private static final class Text implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
