// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Locality;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.router.Listener;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A node, backends and routers on free loopback ports. */
final class ProxyFixture implements AutoCloseable {

    static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    final Node node;
    final RegistryClient registry;
    private final Path folder;
    private final List<Router> routers = new ArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    ProxyFixture(Path folder) {
        this(folder, Map.of("node.drain", "0s"));
    }

    ProxyFixture(Path folder, Map<String, String> settings) {
        this.folder = folder;
        this.node = TestNodes.start(folder.resolve("node"), settings);
        this.registry = TestClients.connect(TestNodes.address(node));
    }

    static <T> T join(Future<T> future) {
        return future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    static HttpConfig plain() {
        return plain(false);
    }

    static HttpConfig plain(boolean trustForwarded) {
        HttpConfig usual = HttpConfig.on(ANY_PORT);
        return new HttpConfig(
                usual.name(),
                ANY_PORT,
                1,
                usual.routes(),
                usual.defaultTarget(),
                true,
                trustForwarded,
                usual.tls(),
                usual.limits(),
                usual.allowedHosts());
    }

    static Locality on(String machine, String zone) {
        return new Locality(Optional.of(machine), Optional.of(zone), Optional.empty());
    }

    /** Starts a router with an admin listener. */
    Router router(RouterConfig config, HttpConfig... proxies) {
        List<Listener.Factory> listeners = new ArrayList<>();
        Arrays.stream(proxies).map(HttpListener::factory).forEach(listeners::add);
        listeners.add(AdminListener.factory(ANY_PORT));
        Router router = Router.start(registry, config, listeners);
        routers.add(router);
        assertThat(router.awaitReady(PATIENCE)).isTrue();
        return router;
    }

    /** Starts a router that follows a routes file. */
    Router router(String routes) throws IOException {
        return router(RouterConfig.defaults(), plain().withRoutes(routes(routes)));
    }

    /** Writes the routes file. */
    Path routes(String text) throws IOException {
        return Files.writeString(folder.resolve("routes.yaml"), text);
    }

    int serve(Handler<HttpServerRequest> handler) {
        return serve(new HttpServerOptions(), handler);
    }

    int serve(HttpServerOptions options, Handler<HttpServerRequest> handler) {
        return join(vertx.createHttpServer(options).requestHandler(handler).listen(0, "127.0.0.1"))
                .actualPort();
    }

    static Instance instance(String service, int port) {
        return Instance.of(new ServiceName(service), HostPort.parse("127.0.0.1:" + port));
    }

    Registration register(Instance instance, String... tags) {
        return registry.register(instance, Arrays.stream(tags).map(Tag::parse).toList());
    }

    Registration backend(String service, Handler<HttpServerRequest> handler, String... tags) {
        return register(instance(service, serve(handler)), tags);
    }

    /** Returns a handler that responds with a name and the request's URI. */
    static Handler<HttpServerRequest> saying(String name) {
        return request -> request.response().end(name + " " + request.uri());
    }

    /** Responds with the request line, the headers and the body. */
    static void echo(HttpServerRequest request) {
        StringBuilder head = new StringBuilder(request.method() + " " + request.uri() + " " + request.version() + "\n");
        request.headers().forEach((name, value) -> head.append(name.toLowerCase(Locale.ROOT) + ": " + value + "\n"));
        request.body().onSuccess(body -> request.response().end(head + "\n" + body));
    }

    static HttpRequest.Builder request(InetSocketAddress address, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + address.getPort() + path))
                .timeout(PATIENCE);
    }

    CompletableFuture<HttpResponse<String>> sendAsync(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> get(Router router, String path) {
        return sendAsync(request(router.address("http"), path)).join();
    }

    HttpResponse<String> call(Router router, String service, String method, String body) {
        return sendAsync(request(router.address("http"), "/")
                        .header("Tagbahn-Service", service)
                        .method(method, HttpRequest.BodyPublishers.ofString(body)))
                .join();
    }

    String metrics(Router router) {
        return sendAsync(request(router.address("admin"), "/metrics")).join().body();
    }

    /** Connects and sends text, one byte per character. */
    static Socket open(InetSocketAddress address, String text) throws IOException {
        Socket socket = new Socket(address.getAddress(), address.getPort());
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    /** Sends text, and returns everything that arrives until the router closes the connection. */
    static String raw(Router router, String text) throws IOException {
        try (Socket socket = open(router.address("http"), text)) {
            return readAll(socket);
        }
    }

    static String readAll(Socket socket) throws IOException {
        var received = new java.io.ByteArrayOutputStream();
        try {
            socket.getInputStream().transferTo(received);
        } catch (SocketException reset) {
            // A close with unread input resets the connection.
        }
        return received.toString(StandardCharsets.ISO_8859_1);
    }

    /** Reads up to and including a marker. */
    static String readUntil(Socket socket, String marker) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf(marker) < 0) {
            int next = socket.getInputStream().read();
            assertThat(next).as("end of input after: %s", text).isNotNegative();
            text.append((char) next);
        }
        return text.toString();
    }

    void closeRouters() {
        routers.forEach(Router::close);
        routers.clear();
    }

    @Override
    public void close() {
        join(vertx.close());
        closeRouters();
        registry.close();
        node.close();
    }
}
