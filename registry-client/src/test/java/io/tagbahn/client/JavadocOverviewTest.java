// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Iri;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the code on the Javadoc's first page, and runs it as one program. */
@Tag("extended")
final class JavadocOverviewTest {

    private static final Pattern SNIPPET = Pattern.compile("(?s)<pre>\\{@code(.*?)}</pre>");

    private static final String PROGRAM = """
            import com.sun.net.httpserver.HttpServer;
            import io.tagbahn.client.*;
            import io.tagbahn.client.calls.*;
            import io.tagbahn.model.*;
            import io.tagbahn.semantics.*;
            import java.math.BigDecimal;
            import java.net.*;
            import java.net.http.*;
            import java.net.http.HttpRequest.BodyPublishers;
            import java.net.http.HttpResponse.BodyHandlers;
            import java.nio.charset.StandardCharsets;
            import java.time.Duration;

            class Overview {
                public static void main(String[] args) throws Exception {
                    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
                    server.createContext("/charge", exchange -> {
                        exchange.sendResponseHeaders(200, 0);
                        exchange.getRequestBody().transferTo(exchange.getResponseBody());
                        exchange.close();
                    });
                    server.start();
                    int port = server.getAddress().getPort();
                    // A configuration stands in for the address, because a busy machine needs longer timeouts.
                    var address = TestClients.patient(args[0]);
                    BigDecimal amount = new BigDecimal("19.99");
                    SNIPPETS
                    System.out.println("charged " + receipt.body());
                    System.exit(0);
                }
            }
            """;

    @Test
    void snippetsRegisterAProviderCallItAndDeregisterIt(@TempDir Path folder) throws Exception {
        String snippets = SNIPPET.matcher(Files.readString(Path.of("src/main/javadoc/overview.html")))
                .results()
                .map(snippet -> snippet.group(1))
                .collect(Collectors.joining());
        Path source = Files.writeString(folder.resolve("Overview.java"), PROGRAM.replace("SNIPPETS", snippets));
        Path output = folder.resolve("output");
        try (Node node = TestNodes.start();
                RegistryClient registry = TestClients.connect(TestNodes.address(node))) {
            Path taxonomy = Path.of("../examples/payments/taxonomy.yaml");
            registry.ontologies().put(OntologyFile.read(new Iri("https://shop.example/ns"), taxonomy));
            String launcher =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            Process program = new ProcessBuilder(
                            launcher,
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            source.toString(),
                            TestNodes.address(node))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                boolean hasEnded = program.waitFor(3 * PATIENCE.toSeconds(), TimeUnit.SECONDS);
                assertThat(output).content().contains("charged 19.99");
                assertThat(hasEnded).isTrue();
                assertThat(registry.semanticDiscover("payment").instances()).isEmpty();
            } finally {
                program.destroyForcibly();
            }
        }
    }
}
