// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tagbahn.model.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the packaged distribution as users and scripts do. */
@Tag("extended")
final class DistributionIT {

    private static final String OBRAS = "http://example.org/obras#";

    @TempDir
    private Path folder;

    @Tag("slow")
    @Test
    void demoReproducesTheThesisResult() {
        try (TestingProcess demo = TestingProcess.start(folder, "demo", "--json")) {
            assertThat(demo.exitCode()).isZero();
            JsonObject document = JsonParser.parseString(demo.out()).getAsJsonObject();
            Map<String, String> hosts = new HashMap<>();
            for (JsonElement each : document.getAsJsonArray("matches")) {
                JsonObject match = each.getAsJsonObject();
                assertThat(match.get("degree").getAsString()).isEqualTo("SPECIALISES");
                assertThat(match.get("distance").getAsInt()).isEqualTo(1);
                assertThat(match.getAsJsonArray("explanation")).hasSize(1);
                JsonArray instances = match.getAsJsonArray("instances");
                assertThat(instances).hasSize(1);
                hosts.put(
                        match.get("tag").getAsString(),
                        instances.get(0).getAsJsonObject().get("host").getAsString());
            }
            assertThat(hosts)
                    .isEqualTo(Map.of(
                            "<" + OBRAS + "Livro> <" + OBRAS + "temUmGenero> <" + OBRAS + "Terror>", "172.17.0.11",
                            "<" + OBRAS + "Filme> <" + OBRAS + "temUmGenero> <" + OBRAS + "Terror>", "172.17.0.12"));
        }
    }

    @Tag("slow")
    @Test
    void accentedPathWorksInALocaleThatIsNotInstalled() {
        // The shell writes the name, so that it does not depend on this JVM's own locale.
        String script = "unset LC_ALL; \"$0\" token bootstrap --data-dir \"$(printf 'caf\\303\\251')\" && ls -d caf*";
        try (TestingProcess shell = TestingProcess.start(
                folder,
                Path.of("sh"),
                Map.of("LANG", "xx_XX.UTF-8"),
                "-c",
                script,
                TestingProcess.script().toString())) {
            assertThat(shell.exitCode()).as(shell.err()).isZero();
            assertThat(shell.out()).endsWith("caf\u00e9\n");
        }
    }

    @Tag("slow")
    @Test
    void keptDemoServesTheExampleUntilStopped() throws IOException, InterruptedException {
        try (TestingProcess demo = TestingProcess.start(folder, "demo", "--keep")) {
            String address = demo.awaitLine("Registry nodes run at ").replaceAll("\\.$", "");
            await().atMost(Duration.ofMinutes(3))
                    .until(() -> demo.err().contains(":Obra") && demo.err().endsWith(address + System.lineSeparator()));
            assertThat(demo.err()).containsPattern("the console is at http://127.0.0.1:\\d+/");
            List<ProcessHandle> providers = demo.handle().children().toList();
            assertThat(providers).hasSize(2).allMatch(provider -> demo.err().contains("has pid " + provider.pid()));
            assertThat(demo.err().lines().filter(line -> line.startsWith("  tagbahn ")))
                    .isNotEmpty()
                    .allSatisfy(line -> succeed(line.substring("  tagbahn ".length())));
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(succeed("callers --registry " + address))
                            .containsSubsequence("checkout", "cheapest.rq"));

            // The first steps of the guide for Jena and of the tutorial.
            succeed("ontology put examples/payments/taxonomy.yaml --registry " + address);
            succeed("ontology put examples/shop/shop.yaml --registry " + address);
            String routes =
                    Path.of("../examples/payments/routes.yaml").toAbsolutePath().toString();
            try (TestingProcess router = TestingProcess.start(
                            folder, "route", "--registry", address, "--listen", "127.0.0.1:0", "--routes", routes);
                    HttpClient http = HttpClient.newHttpClient()) {
                URI charge = URI.create("http://" + router.awaitLine("ready http=") + "/charge?currency=EUR");
                HttpRequest request = HttpRequest.newBuilder(charge)
                        .POST(BodyPublishers.noBody())
                        .build();
                assertThat(http.send(request, BodyHandlers.ofString()).body()).isEqualTo("paid acme in EUR");
            }

            assertThat(demo.terminate().exitCode()).isZero();
            assertThat(providers).noneMatch(ProcessHandle::isAlive);
        }
    }

    private static String succeed(String command) {
        TestingRun.Outcome outcome =
                TestingRun.of(command.replace("examples/", "../examples/").split(" "));
        assertThat(outcome.exitCode()).as(command + ": " + outcome.err()).isZero();
        return outcome.out();
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"TERM", "KILL"})
    void providersDoNotOutliveAnInterruptedDemo(String signal) throws IOException, InterruptedException {
        Map<String, String> variables = Map.of("TAGBAHN_JVM_OPTS", "-Djava.io.tmpdir=" + folder);
        try (TestingProcess demo = TestingProcess.start(folder, TestingProcess.script(), variables, "demo", "--keep")) {
            demo.awaitLine("Registry nodes run at ");
            List<ProcessHandle> providers = demo.handle().children().toList();
            assertThat(providers).isNotEmpty();

            demo.signal(signal);

            assertThat(demo.endsWithin(Duration.ofMinutes(2))).isTrue();
            // An orphan that has exited has no command, even if nothing has reaped it yet.
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> providers.stream()
                            .allMatch(provider -> provider.info().command().isEmpty()));
        }
    }

    @EnabledOnOs(OS.LINUX)
    @Tag("slow")
    @Test
    void optimizingCompilerOfANodeHasALowerPriorityThanTheQuickOne() throws IOException {
        Map<String, String> variables = Map.of("TAGBAHN_CDS", "off", "TAGBAHN_JVM_OPTS", "-XX:CICompilerCount=2");
        try (TestingProcess node =
                TestingProcess.start(folder, TestingProcess.script(), variables, "serve", "--listen", "127.0.0.1:0")) {
            node.awaitLine("ready ");

            assertThat(niceValue(node, "C2 CompilerThre")).isGreaterThan(niceValue(node, "C1 CompilerThre"));
        }
    }

    private static int niceValue(TestingProcess process, String threadName) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            for (Path thread : threads.toList()) {
                String[] status = Files.readString(thread.resolve("stat")).split("[()]", -1);
                if (status[1].equals(threadName)) {
                    return Integer.parseInt(status[2].strip().split(" ", -1)[16]);
                }
            }
        }
        throw new AssertionError("no thread is named " + threadName);
    }

    @Test
    void nodeRunsInTheLaunchedProcessUntilTerminated() {
        try (TestingProcess node =
                TestingProcess.start(folder, "serve", "--listen", "127.0.0.1:0", "--set", "node.drain=1s")) {
            String address = node.awaitLine("ready ");
            assertThat(address).startsWith("127.0.0.1:");
            assertThat(node.handle().info().command().orElse("")).endsWith("/java");
            assertThat(node.handle().children()).isEmpty();
            assertThat(TestingRun.of("node", "--registry", address).exitCode()).isZero();
            assertThat(node.out()).isEqualTo("ready " + address + "\n");
            assertThat(node.terminate().exitCode()).isZero();
            assertThat(node.err()).contains("has stopped").doesNotContain("WARNING");
            assertThat(TestingRun.of("node", "--registry", address).exitCode()).isEqualTo(3);
        }
    }

    @Tag("slow")
    @Test
    void nodesOnDifferentPortsUseSeparateDataDirectories() throws IOException {
        try (TestingProcess one = TestingProcess.start(folder, "serve", "--listen", "127.0.0.1:0", "--data-dir", "d");
                TestingProcess two = TestingProcess.start(folder, "serve", "--listen", "127.0.0.1:0")) {
            String address = two.awaitLine("ready ");
            one.awaitLine("ready ");
            try (TestingProcess same =
                            TestingProcess.start(folder, "serve", "--listen", "127.0.0.1:0", "--data-dir", "d");
                    TestingProcess port = TestingProcess.start(folder, "serve", "--listen", address)) {
                assertThat(same.exitCode()).isEqualTo(3);
                assertThat(same.err()).contains("in use").contains("data");
                assertThat(port.exitCode()).isEqualTo(3);
                assertThat(port.err())
                        .contains(address)
                        .contains(catchThrowable(() -> new ServerSocket(
                                                HostPort.parse(address).port(), 1, InetAddress.getLoopbackAddress())
                                        .close())
                                .getMessage())
                        .contains("--listen");
            }
            try (Stream<Path> states = Files.list(folder.resolve("state").resolve("tagbahn"))) {
                assertThat(states.map(path -> path.getFileName().toString()))
                        .containsExactly(address.substring(address.indexOf(':') + 1));
            }
        }
    }

    @Tag("slow")
    @Test
    void registrationEndsWithItsProcess() {
        try (TestingProcess node = TestingProcess.start(folder, "serve", "--listen", "127.0.0.1:0")) {
            String address = node.awaitLine("ready ");
            try (TestingProcess kept = TestingProcess.start(
                    folder,
                    "register",
                    "--registry",
                    address,
                    "--name",
                    "books and films",
                    "--address",
                    "10.0.0.5:8080",
                    "--tag",
                    "<urn:é😀> <urn:p> \"x y\"")) {
                kept.awaitLine("registered books and films/10.0.0.5:8080 with 1 tag");
                assertThat(TestingRun.of("names", "--registry", address).out())
                        .isEqualTo("<urn:é😀> <urn:p> \"x y\"\nbooks and films\n");
                assertThat(kept.terminate().exitCode()).isZero();
            }
            assertThat(TestingRun.of("names", "--registry", address).exitCode()).isEqualTo(1);
        }
    }

    @Tag("slow")
    @Test
    void runsFromAReadOnlyFolder() throws IOException {
        Path copy = folder.resolve("a folder");
        Path lib = TestingProcess.script().resolve("../../lib").normalize();
        Files.createDirectories(copy.resolve("bin"));
        Files.copy(TestingProcess.script(), copy.resolve("bin").resolve("tagbahn"));
        Files.createSymbolicLink(copy.resolve("lib"), lib);
        Path link = folder.resolve("link");
        Files.createSymbolicLink(link, copy.resolve("bin").resolve("tagbahn"));
        Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("r-xr-xr-x"));
        Path cache = folder.resolve("cache").resolve("tagbahn");
        try (TestingProcess first = TestingProcess.start(folder, link, Map.of(), "--version")) {
            assertThat(first.exitCode()).isZero();
            assertThat(first.out()).startsWith("tagbahn 0");
            assertThat(first.err()).contains("creating a class archive");
        }
        try (Stream<Path> archives = Files.list(cache)) {
            assertThat(archives).hasSize(1).allMatch(path -> path.toString().endsWith(".jsa"));
        }
        try (TestingProcess second = TestingProcess.start(folder, link, Map.of(), "--version");
                TestingProcess without =
                        TestingProcess.start(folder, link, Map.of("TAGBAHN_CDS", "off"), "--version")) {
            assertThat(second.exitCode()).isZero();
            assertThat(second.err()).isEmpty();
            assertThat(without.exitCode()).isZero();
            assertThat(without.out()).isEqualTo(second.out());
        } finally {
            Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    @Tag("slow")
    @Test
    void missingOrOldJavaIsReported() throws IOException {
        Path home = folder.resolve("old");
        Path old = home.resolve("bin");
        Files.createDirectories(old);
        Files.writeString(old.resolve("java"), "#!/bin/sh\nexit 0\n");
        Files.setPosixFilePermissions(old.resolve("java"), PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"21.0.2\"\n");
        Path script = TestingProcess.script();
        List<Map<String, String>> broken = List.of(
                Map.of("JAVA_HOME", home.toString()),
                Map.of("JAVA_HOME", folder.resolve("none").toString()));
        for (Map<String, String> variables : broken) {
            try (TestingProcess process = TestingProcess.start(folder, script, variables, "--version")) {
                assertThat(process.exitCode()).isEqualTo(3);
                assertThat(process.out()).isEmpty();
                assertThat(process.err().lines()).hasSize(1);
                assertThat(process.err())
                        .startsWith("tagbahn: ")
                        .contains("JAVA_HOME")
                        .contains("JDK 25");
            }
        }
    }
}
