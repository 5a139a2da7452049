// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Registers numbered instances until the registry is full. Twenty instances share a service. */
final class RunawayClient implements AutoCloseable {

    private static final int THREADS = 4;
    private static final String SHOP = "https://shop.example/ns#";

    enum Api {
        THRIFT,
        PERSISTENT,
        HTTP,
        CONSUL
    }

    enum Shape {
        NO_TAGS(number -> List.of()),
        TEN_SHARED_TAGS(number -> numbered(10, tag -> SHOP + "t" + number / 20 + "-" + tag)),
        TWENTY_STATEMENTS(number -> statements(number, 20)),
        HUNDRED_STATEMENTS(number -> statements(number, 100)),
        LONG_TAGS(number -> numbered(5, tag -> SHOP + number + "-" + tag + "x".repeat(8_000))),
        SHARED_LONG_TAGS(number -> numbered(5, tag -> SHOP + tag + "x".repeat(8_000))),
        DESCRIPTIONS(Shape::description),
        METADATA(number -> List.of());

        @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
        private final IntFunction<List<String>> tags;

        Shape(IntFunction<List<String>> tags) {
            this.tags = tags;
        }

        List<String> tags(int number) {
            return tags.apply(number);
        }

        Map<String, String> metadata() {
            return this == METADATA
                    ? numbered(60, key -> "key" + key).stream()
                            .collect(Collectors.toMap(key -> key, key -> "m".repeat(500)))
                    : Map.of();
        }

        private static List<String> numbered(int count, IntFunction<String> text) {
            return IntStream.range(0, count).mapToObj(text).toList();
        }

        private static List<String> statements(int number, int count) {
            return numbered(
                    count,
                    tag -> "<https://shop.example/p/%d> <%sprop%d> \"value %1$d-%3$d\"".formatted(number, SHOP, tag));
        }

        private static List<String> description(int number) {
            String turtle =
                    "@prefix : <%s> . :p%d a :card-payment ; :offers [ :currency :EUR ; :fee %2$d.25 ], [ :currency :USD ; :fee 0.4 ] ."
                            .formatted(SHOP, number);
            return Description.read("provider.ttl", turtle.getBytes(StandardCharsets.UTF_8)).tags().stream()
                    .map(Tag::spelling)
                    .toList();
        }
    }

    private final NodeWithHeap node;
    private final RegistryClient client;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Api api;
    private final Shape shape;
    private final Namespace namespace;
    private final AtomicInteger next = new AtomicInteger();
    private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();

    RunawayClient(NodeWithHeap node, Namespace namespace, Api api, Shape shape) {
        this.node = node;
        this.client = RegistryClient.connect(TestClients.patient(node.address()).withNamespace(namespace));
        this.namespace = namespace;
        this.api = api;
        this.shape = shape;
    }

    static String service(int number) {
        return "service-" + number / 20;
    }

    /** Returns the numbers of the instances that the registry has accepted. */
    Set<Integer> fill() throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        Callable<Boolean> run = () -> {
            int number = next.getAndIncrement();
            while (register(number)) {
                acknowledged.add(number);
                number = next.getAndIncrement();
            }
            return true;
        };
        try {
            for (Future<Boolean> thread : threads.invokeAll(Collections.nCopies(THREADS, run))) {
                thread.get();
            }
        } finally {
            threads.shutdownNow();
            node.assertAlive();
        }
        return Set.copyOf(acknowledged);
    }

    /** Returns false if the registry is full. */
    boolean register(int number) throws IOException, InterruptedException {
        return switch (api) {
            case THRIFT, PERSISTENT -> overThrift(number);
            case HTTP ->
                put(
                        "/v1/instances/i" + number,
                        Map.of(
                                "service", service(number),
                                "host", "127.0.0.1",
                                "port", 1 + number % 20,
                                "tags", shape.tags(number),
                                "metadata", shape.metadata()));
            case CONSUL ->
                put(
                        "/v1/agent/service/register",
                        Map.of(
                                "ID",
                                "i" + number,
                                "Name",
                                service(number),
                                "Address",
                                "127.0.0.1",
                                "Port",
                                1 + number % 20,
                                "Tags",
                                shape.tags(number),
                                "Meta",
                                shape.metadata()));
        };
    }

    private boolean overThrift(int number) {
        Instance instance = Instance.of(
                        new ServiceName(service(number)), HostPort.parse("127.0.0.1:" + (1 + number % 20)))
                .withId(new InstanceId("i" + number))
                .withMetadata(shape.metadata());
        List<Tag> tags = shape.tags(number).stream().map(Tag::parse).toList();
        try {
            client.advertise(new RegisterRequest(
                    instance,
                    tags,
                    Optional.empty(),
                    RegisterMode.REPLACE,
                    OptionalLong.empty(),
                    api == Api.PERSISTENT));
            return true;
        } catch (Overloaded e) {
            assertNamesRemedy(String.valueOf(e.getMessage()));
            return false;
        }
    }

    private boolean put(String path, Map<String, Object> body) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(node.uri(path))
                        .header("content-type", "application/json")
                        .header(api == Api.CONSUL ? "x-consul-namespace" : "tagbahn-namespace", namespace.name())
                        .PUT(HttpRequest.BodyPublishers.ofString(new Gson().toJson(body)))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            assertNamesRemedy(response.body());
            assertThat(response.headers().firstValue("retry-after")).isPresent();
        }
        return response.statusCode() < 300;
    }

    private static void assertNamesRemedy(String message) {
        assertThat(message).contains("the registry is full", "limits.bytes", "in its heap of", "-Xmx");
    }

    @Override
    public void close() {
        client.close();
    }
}
