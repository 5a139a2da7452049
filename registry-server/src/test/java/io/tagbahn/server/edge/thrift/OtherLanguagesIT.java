// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.server.node.disk.TokenInbox;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.wire.WireErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the examples in {@code integrations/node} and {@code integrations/python} against a real node, with the stock
 * Thrift libraries.
 *
 * <p>The tests need Node.js, npm, OpenSSL and Python with the thrift package.
 */
@Tag("slow")
class OtherLanguagesIT {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path GENERATED = ROOT.resolve(Path.of("thrift", "target", "clients"));
    private static final Duration RETRY_AFTER = Duration.ofMillis(250);
    private static final Map<String, RegistryException> TROUBLE = Map.of(
            "NotReady", new NotReady("starting", Optional.of(RETRY_AFTER)),
            "Overloaded", new Overloaded("busy", Signal.RETRY_AFTER, Optional.of(RETRY_AFTER)),
            "Unauthorized", new Unauthorized("no token"));

    @TempDir
    Path folder;

    private final Map<String, String> access = new HashMap<>();
    private Node node;
    private EventLoops loops;
    private RpcServer nodeInTrouble;

    @BeforeEach
    void startNodes() {
        node = TestNodes.start(folder.resolve("data"));
        loops = EventLoops.start("errors", 1, System::nanoTime);
        nodeInTrouble = RpcServer.start(
                loops,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                errorsByName(),
                RpcLimits.defaults());
    }

    @AfterEach
    void stopNodes() {
        nodeInTrouble.close();
        loops.close();
        node.close();
    }

    @Test
    void nodeJsCallsTheRegistryInEveryForm() throws IOException {
        Path client = copyOf("node");
        assertInstalled(succeeds(client, "npm", "--version") && succeeds(client, "node", "--version"), "Node.js");
        run(client, "npm", "ci", "--no-audit", "--no-fund");
        assertThat(run(client, "node", "--test")).contains("# pass 21").contains("# fail 0");
        assertExample(client, "node", "example.js");
    }

    @Test
    void pythonCallsTheRegistryInEveryForm() throws IOException {
        Path client = copyOf("python");
        Optional<String> python = Stream.of("python3", "/usr/bin/python3")
                .filter(command -> succeeds(client, command, "-c", "import thrift"))
                .findFirst();
        assertInstalled(python.isPresent(), "Python with the thrift package");
        assertThat(run(client, python.orElseThrow(), "-m", "unittest", "-v"))
                .contains("Ran 10 tests")
                .contains("OK");
        assertExample(client, python.orElseThrow(), "example.py");
    }

    /**
     * Runs against an open node, then against one that requires TLS and a token. Only the right authority is trusted.
     */
    private void assertExample(Path client, String... command) throws IOException {
        assertThat(run(client, command)).contains("watch update: 0 instances", "deregistered");

        assertInstalled(succeeds(client, "openssl", "version"), "OpenSSL");
        Path certificate = certificate(client, "node");
        Path data = folder.resolve("guarded");
        Token.Created token = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(data).put(token.token());
        node.close();
        node = TestNodes.start(
                data,
                Map.of("access.mode", "tokens", "tls.cert", certificate.toString(), "tls.key", certificate + ".key"));
        access.put("TAGBAHN_TOKEN", token.text().reveal());
        access.put("TAGBAHN_TLS_CA", certificate.toString());
        assertThat(run(client, command)).contains("watch update: 0 instances", "deregistered");

        access.put("TAGBAHN_TLS_CA", certificate(client, "another").toString());
        assertThat(succeeds(client, command))
                .as("believes a node that another authority vouches for")
                .isFalse();
    }

    /** Creates a self-signed loopback certificate, with its key next to it. */
    private Path certificate(Path directory, String name) {
        String command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=%1$s"
                + " -addext subjectAltName=IP:127.0.0.1 -out %1$s.pem -keyout %1$s.pem.key";
        run(directory, command.formatted(name).split(" "));
        return directory.resolve(name + ".pem");
    }

    private static RpcService errorsByName() {
        return RpcService.builder()
                .method("discover", Discovery.discover_args::new, (arguments, call) -> {
                    RegistryException error = Objects.requireNonNull(
                            TROUBLE.get(arguments.getQuery().getServiceName()));
                    return CompletableFuture.completedFuture(WireErrors.fail(new Discovery.discover_result(), error)
                            .orElseThrow());
                })
                .build();
    }

    private Path copyOf(String language) {
        Path source = ROOT.resolve("integrations").resolve(language);
        Path target = folder.resolve(language);
        try (Stream<Path> files = Files.list(source)) {
            Files.createDirectories(target);
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, target.resolve(file.getFileName()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return target;
    }

    private static void assertInstalled(boolean present, String what) {
        assertThat(present).as("%s is installed", what).isTrue();
    }

    private boolean succeeds(Path directory, String... command) {
        try {
            return exitCode(directory, List.of(command), directory.resolveSibling("probe.log")) == 0;
        } catch (IOException e) {
            return false; // the command is not installed
        }
    }

    private String run(Path directory, String... command) {
        Path log = directory.resolveSibling("run.log");
        try {
            int code = exitCode(directory, List.of(command), log);
            String output = Files.readString(log, StandardCharsets.UTF_8);
            assertThat(code).as("%s\n%s", List.of(command), output).isZero();
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int exitCode(Path directory, List<String> command, Path log) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("TAGBAHN_REGISTRY", TestNodes.address(node));
        builder.environment()
                .put("TAGBAHN_ERRORS", "127.0.0.1:" + nodeInTrouble.address().getPort());
        builder.environment()
                .put(
                        "TAGBAHN_GEN",
                        GENERATED.resolve(directory.getFileName().toString()).toString());
        // The generated code needs a module that is installed next to the client.
        builder.environment().put("NODE_PATH", directory.resolve("node_modules").toString());
        builder.environment().putAll(access);
        Process process = builder.start();
        try {
            if (!process.waitFor(120, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException("did not end within 120 s: " + command + "\n" + Files.readString(log));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        return process.exitValue();
    }
}
