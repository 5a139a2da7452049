// SPDX-License-Identifier: Apache-2.0

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.client.TokenSource;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Reasoning;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;

/** Answers every request by calling a host that a Jena rule selects from the facts in its tags. No ontology names those hosts. */
public final class JenaCaller {

    /** On a busy machine, a service can take longer than the default of one second. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private JenaCaller() {}

    /** Takes its port and the rule file. */
    public static void main(String[] args) throws IOException {
        RegistryClientConfig config = RegistryClientConfig.defaults()
                .withRegistries(System.getenv("TAGBAHN_REGISTRY"))
                .withCaller("jena");
        if (System.getenv("TAGBAHN_TOKEN_FILE") != null) {
            config = config.withToken(TokenSource.file(Path.of(System.getenv("TAGBAHN_TOKEN_FILE"))))
                    .withTls(TlsConfig.trusting(Path.of(System.getenv("TAGBAHN_TLS_CA"))));
        }
        SemanticCopy copy = SemanticCopy.of(
                RegistryClient.connect(config),
                Reasoning.rules(Path.of(args[1])).withTags());
        Caller caller = Caller.of(
                copy,
                MatchQuery.parse("https://shop.example/ns#fast-payment"),
                CallerConfig.defaults().withTimeout(TIMEOUT));

        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])), 0);
        server.createContext("/", exchange -> forward(exchange, caller));
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
    }

    private static void forward(HttpExchange exchange, Caller caller) throws IOException {
        int status = 200;
        byte[] body;
        try {
            body = caller.call(Idempotency.IDEMPOTENT, host -> get(host.address().toString()));
        } catch (Exception e) {
            status = 502;
            body = e.toString().getBytes(UTF_8);
        }
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body);
        }
    }

    private static byte[] get(String address) throws IOException {
        try (InputStream body = URI.create("http://" + address + "/").toURL().openStream()) {
            return body.readAllBytes();
        }
    }
}
