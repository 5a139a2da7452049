// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tagbahn.cli.TestingRun.Outcome;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The four YAML formats, snapshots, options and URLs, as people write and save them. In tables, {@code ~} is a line end. */
@Tag("extended")
final class OrdinaryFilesTest {

    /** Each sample has a place for a list of names. */
    enum Format {
        TAXONOMY("ontology: https://zoo.example/ns~concepts:~  feeding:~    services: %s~"),
        INSTANCES("instances:~  - {service: hay, host: barn, port: 1}~  - service: oats~    tags: %s~    host: barn~"
                + "    port: 2~"),
        ROUTES("routes:~  - to:~      query:~        not: %s~        all: [oats]~"),
        TOPOLOGY("entry: hay~services:~  hay:~    calls: %s~    image: hay~    port: 1~"
                + "  oats: {image: oats, port: 2}~nodes: [{hostname: barn}]~");

        private final String sample;

        Format(String sample) {
            this.sample = sample;
        }

        String with(String names) {
            return sample.formatted(names);
        }
    }

    @TempDir
    private static Path folder;

    private static TestingNode node;

    @BeforeAll
    static void start() {
        node = TestingNode.start(folder.resolve("node"), Map.of("http.listen", "127.0.0.1:0"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String save(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text.replace('~', '\n')).toString();
    }

    private static Outcome read(Format format, String text) throws IOException {
        String file = save(text.startsWith("{") ? "input.json" : "input.yaml", text);
        return switch (format) {
            case TAXONOMY -> TestingRun.at(node, "ontology", "put", file, "--dry-run");
            case INSTANCES -> TestingRun.at(node, "apply", "-f", file, "--dry-run");
            case ROUTES -> route(file);
            case TOPOLOGY -> TestingRun.of("plan", file);
        };
    }

    private static Outcome route(String file) {
        TestingRun run = new TestingRun();
        CompletableFuture<Outcome> outcome = CompletableFuture.supplyAsync(
                () -> run.run("route", "--registry", node.address(), "--listen", "127.0.0.1:0", "--routes", file),
                task -> new Thread(task).start());
        await().pollInterval(Duration.ofMillis(10))
                .until(() -> outcome.isDone() || run.out().contains("ready"));
        run.stop().raise();
        return outcome.join();
    }

    private static void assertRefused(Outcome outcome, String... parts) {
        assertThat(outcome.err()).contains(parts);
        assertThat(outcome.exitCode()).isEqualTo(2);
    }

    private static String assertAccepted(Outcome outcome) {
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        return outcome.out() + outcome.err();
    }

    @ParameterizedTest
    @EnumSource
    void severalNamesInPlaceOfAListAreRefused(Format format) throws IOException {
        for (String names : List.of("hay, oats", "hay;oats", "~            hay~            oats")) {
            assertRefused(read(format, format.with(names)), "4", "write [hay, oats] for several");
        }
    }

    @ParameterizedTest
    @EnumSource(names = "TOPOLOGY", mode = EnumSource.Mode.EXCLUDE)
    void aSuspiciousNameIsKeptWithAWarning(Format format) throws IOException {
        for (String names : List.of("~          - hay, oats", "hay oats", "'hay, oats'")) {
            assertThat(assertAccepted(read(format, format.with(names)))).contains("write [hay, oats] for separate");
        }
        assertThat(assertAccepted(read(format, format.with("['hay, oats', rye grass]"))))
                .doesNotContain("read as one");
    }

    @Test
    void severalValuesInAnOptionOrParameterGetAWarning() throws IOException {
        assertThat(TestingRun.at(node, "discover", "--all", "hay", "--not", "wet,old")
                        .err())
                .contains("warning: --not: 'wet,old' is read as one value; for several, write --not wet --not old");
        assertThat(TestingRun.at(node, "discover", "--all", "hay", "--where", "zone=a,region=b")
                        .err())
                .contains("write --where zone=a --where region=b");
        assertThat(TestingRun.at(node, "discover", "--tag", "https://zoo.example/Paris,_Texas", "--tag", "sizes=s,m")
                        .err())
                .doesNotContain("warning");
        for (String path : List.of("query?all=hay&not=wet,old", "watch?all=hay&not=wet,old")) {
            assertThat(get(path).toString()).contains("write not=wet&not=old");
        }
        assertThat(get("instances?tag=wet,old").toString()).contains("write tag=wet&tag=old");
        assertThat(get("query?all=hay&not=wet&not=old").has("warnings")).isFalse();
    }

    private static JsonObject get(String path) throws IOException {
        try (InputStream in = URI.create("http://127.0.0.1:" + node.httpPort() + "/v1/" + path)
                .toURL()
                .openStream()) {
            return JsonParser.parseString(new String(in.readAllBytes(), UTF_8)).getAsJsonObject();
        }
    }

    @ParameterizedTest
    @EnumSource
    void extensionKeysHoldAnchors(Format format) throws IOException {
        Outcome outcome = read(format, "x-grain: &grain [oats]~" + format.with("*grain"));

        assertAccepted(outcome);
        if (format != Format.ROUTES) {
            assertThat(outcome.out())
                    .isEqualTo(read(format, format.with("[oats]")).out());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TAXONOMY  | {~\t"ontology":\t"https:\\/\\/zoo.example\\/ns",~\t"concepts": {"feeding": {}}~} | zoo.example/ns
            INSTANCES | {~\t"instances": [{"id": "a\\/b",~\t\t"service": "a", "host": "h", "port": 1}]~} | created a/b
            ROUTES    | {~\t"routes": [{"match": {"prefix": "\\/a"}, "to": {"service": "a"}}]~}          | ready
            TOPOLOGY  | {~\t"entry": "a", "services": {"a": {"image": "z\\/a", "port": 1}},~\t"nodes": [{"hostname": "n."}]~} | z/a
            """)
    void jsonIsReadAsJson(Format format, String json, String expected) throws IOException {
        assertThat(assertAccepted(read(format, json))).contains(expected);
    }

    @ParameterizedTest
    @EnumSource
    void aNoBreakSpaceIsNamedWithItsLine(Format format) throws IOException {
        String sample = format.with("[oats]");
        for (String text : List.of(
                sample.replace(": [oats]~ ", ":\u00a0[oats]~ ").replace("services: [", "services:\u00a0["),
                sample.replaceFirst("~ ( +(services|tags|not|calls):)", "~\u00a0$1"))) {
            Outcome outcome = read(format, text);

            assertRefused(outcome, "no-break space (U+00A0)");
            assertThat(outcome.err()).containsPattern("(yaml:|line )4\\b");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aliasesCannotExpandToUnlimitedText(Format format) throws IOException {
        String anchors = "x-a: &a " + "a".repeat(50_000) + "~x-b: &b [" + "*a, ".repeat(100) + "]~x-c: &c ["
                + "*b, ".repeat(100) + "]~";

        assertRefused(read(format, anchors + format.with("*c")), "aliases expand to more than", "characters");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            TOPOLOGY  | services:~  web: {image: nginx, ports: ['80:80']} | a Compose file          | docker compose
            INSTANCES | {"service": {"name": "web", "port": 80}}          | a Consul service        | tagbahn import
            INSTANCES | {"Name": "web", "Port": 80}                       | a Consul service        | tagbahn import
            INSTANCES | service {~  name = "web"~}                        | definition in HCL       | tagbahn import
            INSTANCES | apiVersion: v1~kind: Service~---~kind: Pod        | a Kubernetes manifest   | kubectl
            INSTANCES | - {service: web, host: a, port: 80}               | a registration          | under 'instances:'
            INSTANCES | concepts: {feeding: {}}                           | a taxonomy              | tagbahn ontology put
            TAXONOMY  | routes: []                                        | a routes file           | tagbahn route --routes
            ROUTES    | instances: []                                     | a list of instances     | tagbahn apply
            """)
    void anotherFormatIsNamedWithItsCommand(Format format, String text, String name, String fix) throws IOException {
        assertRefused(read(format, text), name, fix);
    }

    @Test
    void aTopologyPassesVariablesOn() throws IOException {
        String service = "image: hay:${TAG:-1}~    environment: [MODE=a=b, 'KEY=${KEY}', DEBUG, PW=pa$$, DIR=$HOME]";
        Outcome outcome = read(Format.TOPOLOGY, Format.TOPOLOGY.with("[]").replace("image: hay", service));

        assertAccepted(outcome);
        assertThat(outcome.out())
                .contains("\"hay:${TAG:-1}\"", "MODE: a=b", "\"${KEY}\"", "\"${DEBUG}\"", "\"pa$$$$\"", "\"$$HOME\"");
        assertThat(outcome.err()).contains("input.yaml:6: environment: $HOME stays text; write ${HOME}");
    }

    @Test
    void containersOfASwarmStackSendKeepAlivesInTime() throws IOException {
        assertThat(read(Format.TOPOLOGY, Format.TOPOLOGY.with("[]")).out().lines())
                .filteredOn(line -> line.endsWith("net.ipv4.tcp_keepalive_time: \"600\""))
                .as("the registry, the router and two services")
                .hasSize(4);
    }

    @Test
    void aPathTemplateIsNotTakenForAPrefix() throws IOException {
        String rule = "routes: [{match: {prefix: '%s'}, to: {service: hay}}]";

        assertRefused(read(Format.ROUTES, rule.formatted("/pens/{id}/feed")), "'/pens' matches every path below it");
        assertThat(assertAccepted(read(Format.ROUTES, rule.formatted("/pens/:id"))))
                .contains("'/pens/:id' looks like a pattern");
        assertThat(assertAccepted(read(Format.ROUTES, rule.formatted("/pens:list"))))
                .doesNotContain("pattern");
    }

    @Test
    void anEmptyPrefixGetsAWarning() throws IOException {
        assertThat(assertAccepted(read(Format.ROUTES, "routes: [{match: {prefix: }, to: {service: hay}}]")))
                .contains("prefix: has no value, so it matches every request");
    }

    @Test
    void anEntryMaySayThatItIsPersistentAndHaveAnAbsoluteHostName() throws IOException {
        String entry = "instances: [{id: silo, service: silo, host: Silo.Zoo.Example., port: 7, persistent: %s}]";

        assertAccepted(TestingRun.at(node, "apply", "-f", save("silo.yaml", entry.formatted("true"))));

        assertThat(TestingRun.at(node, "discover", "silo").out()).contains("silo.zoo.example:7");
        assertRefused(read(Format.INSTANCES, entry.formatted("false")), "persistent: must be true");
    }

    @Test
    void textCannotReorderTheTerminal() throws IOException {
        String id = "pen\u202e\u2066-\u200d1";
        Outcome outcome = read(Format.INSTANCES, "instances: [{id: " + id + ", service: a, host: a, port: 1}]");

        assertThat(outcome.out()).startsWith("created pen\\u202e\\u2066-\u200d1");
    }

    @Test
    void aSnapshotThatWasZippedAgainIsReadOrNamed() throws IOException {
        Path saved = folder.resolve("saved.zip");
        Path again = folder.resolve("again.zip");
        Path nested = folder.resolve("nested.zip");
        String instances = save("hut.yaml", "instances: [{id: hut, service: hut, host: a, port: 1}]");
        assertAccepted(TestingRun.at(node, "apply", "-f", instances));
        assertAccepted(TestingRun.at(node, "snapshot", "save", saved.toString()));
        assertAccepted(TestingRun.at(node, "deregister", "--id", "hut"));
        try (ZipFile in = new ZipFile(saved.toFile());
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(again));
                ZipOutputStream outer = new ZipOutputStream(Files.newOutputStream(nested))) {
            List<? extends ZipEntry> entries = Collections.list(in.entries());
            Collections.reverse(entries);
            out.putNextEntry(new ZipEntry("backup/"));
            for (ZipEntry entry : entries) {
                out.putNextEntry(new ZipEntry("backup/" + entry.getName()));
                in.getInputStream(entry).transferTo(out);
                out.putNextEntry(new ZipEntry("__MACOSX/backup/._" + entry.getName()));
            }
            outer.putNextEntry(new ZipEntry("saved.zip"));
            Files.copy(saved, outer);
        }

        assertAccepted(TestingRun.at(node, "snapshot", "restore", again.toString()));

        assertThat(TestingRun.at(node, "discover", "hut").out()).contains("a:1");
        assertRefused(TestingRun.at(node, "snapshot", "restore", nested.toString()), "holds another ZIP file");
        assertRefused(TestingRun.at(node, "snapshot", "restore", instances), "tagbahn apply");
        assertRefused(TestingRun.at(node, "apply", "-f", saved.toString()), "tagbahn snapshot restore");
    }
}
