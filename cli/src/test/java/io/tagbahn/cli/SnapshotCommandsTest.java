// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots of a cluster that changes during the save, and restores into a cluster that is in use. */
final class SnapshotCommandsTest {

    /** Each command runs once, just before the first request through the relay that contains its key. */
    private final Map<String, List<String>> interruptions = new ConcurrentHashMap<>();

    private final Queue<String> requests = new ConcurrentLinkedQueue<>();

    @TempDir
    private Path folder;

    private TestingRelay relay;
    private TestingNode node;
    private Path file;

    @BeforeEach
    void start() throws IOException {
        file = folder.resolve("backup.zip");
        relay = new TestingRelay();
        node = TestingNode.start(folder.resolve("node"));
        relay.start(node.port(), request -> {
            requests.add(request);
            for (String key : List.copyOf(interruptions.keySet())) {
                if (request.contains(key)) {
                    Objects.requireNonNull(interruptions.remove(key)).forEach(this::succeed);
                }
            }
        });
    }

    @AfterEach
    void stop() throws IOException {
        relay.close();
        node.close();
    }

    private Outcome succeed(String command) {
        Outcome outcome = TestingRun.at(node, command.split(" "));
        assertThat(outcome.exitCode()).as("%s: %s", command, outcome).isZero();
        return outcome;
    }

    private Outcome snapshot(String action) {
        return TestingRun.of("snapshot", action, file.toString(), "--registry", relay.address(), "--timeout", "1m");
    }

    private void register(String namespace, String id, String mode) {
        succeed("register --namespace %s --name shop --id %s --address 10.0.0.1:1 %s".formatted(namespace, id, mode));
    }

    private void putTaxonomy(String name) throws IOException {
        String text = "ontology: https://shop.example/%s\nconcepts:\n  %s: {}\n".formatted(name, name);
        succeed("ontology put " + Files.writeString(folder.resolve(name + ".yaml"), text));
    }

    private String state() {
        return succeed("namespace list").out()
                + succeed("instances -A").out()
                + succeed("snapshot save " + folder.resolve("state.zip")).err();
    }

    @Tag("extended")
    @Test
    void aFullNamespaceIsRestoredAndKeepsItsLimit() {
        succeed("namespace create preview --max-instances 1");
        succeed("namespace create prod");
        register("preview", "stub", "--persistent");
        register("prod", "db", "--persistent");
        snapshot("save");
        succeed("deregister --namespace preview --id stub");
        succeed("deregister --namespace prod --id db");
        register("preview", "job", "--once --ttl 1h");

        Outcome restored = snapshot("restore");

        assertThat(restored.exitCode()).as(restored.err()).isZero();
        assertThat(succeed("instances -A").out()).contains("stub", "db", "job");
        assertThat(succeed("namespace list").out()).containsPattern("preview +active +2 +1 ");
    }

    @Test
    void aRestoreNamesWhatIsRejectedAndRestoresTheRest() throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            String badReason = "{'id':'drained','status':'DRAINING','reason':'" + "x".repeat(5_000) + "'}";
            put(zip, "manifest.json", """
                    {'version':2,'tokens':[],'overrides':[],
                     'ontologies':[{'iri':'https://shop.example/broken','mediaType':'text/turtle'}],
                     'namespaces':[{'name':'default','fallback':[]},
                       {'name':'preview','fallback':['lost','prod'],'overrides':[BAD]},
                       {'name':'prod','fallback':[],'overrides':[]}]}""".replace("BAD", badReason).replace('\'', '"'));
            put(zip, "ontologies/0", "<a> <b> .");
            put(zip, "instances.yaml", instances());
            put(zip, "namespaces/preview/instances.yaml", instances("drained", "stub"));
            put(zip, "namespaces/prod/instances.yaml", instances("db"));
        }

        Outcome restored = snapshot("restore");

        assertThat(restored.exitCode()).isEqualTo(2);
        assertThat(restored.err())
                .contains(
                        "cannot restore the ontology https://shop.example/broken",
                        "cannot restore the status override 'drained' in 'preview'",
                        "cannot restore the registration 'drained' in 'preview'",
                        "cannot restore the fallback 'lost' of the namespace 'preview'",
                        "except for 4 changes");
        assertThat(succeed("instances -A").out()).contains("stub", "db").doesNotContain("drained");
        assertThat(succeed("namespace list").out()).containsPattern("preview +active +1 +- +prod");
    }

    @Test
    void aForcedRestoreResetsDefinitionsAndPruningMakesTheClusterEqual() throws IOException {
        putTaxonomy("payment");
        succeed("namespace create prod");
        register("prod", "db", "--persistent");
        String saved = state();
        snapshot("save");
        putTaxonomy("shipping");
        succeed("namespace create base");
        succeed("namespace create top --fallback base");
        succeed("namespace set default --fallback prod --max-instances 7");
        register("prod", "newer", "--persistent");
        succeed("set-status --namespace prod --id db draining");

        assertThat(succeed("snapshot restore --yes " + file).err())
                .contains("kept 5 items", "--prune", "namespace 'top'", "registration 'newer' in 'prod'");
        assertThat(succeed("namespace list").out())
                .containsPattern("default +active +0 +- +-")
                .contains("top");
        assertThat(succeed("instances -A").out()).contains("newer", "draining");

        assertThat(succeed("snapshot restore --prune " + file).err()).doesNotContain("warning");
        assertThat(state()).isEqualTo(saved);
    }

    @Tag("extended")
    @Test
    void aSaveLeavesOutWhatIsDeletedMeanwhile() throws IOException {
        putTaxonomy("payment");
        for (String name : List.of("already-read", "not-yet-read", "prod")) {
            succeed("namespace create " + name);
            register(name, "db", "--persistent");
        }
        succeed("namespace set default --fallback not-yet-read,prod");
        interruptions.put(
                "not-yet-read",
                List.of(
                        "namespace set default --fallback prod",
                        "namespace delete already-read --force",
                        "namespace delete not-yet-read --force"));
        interruptions.put("getOntology", List.of("ontology remove https://shop.example/payment"));

        Outcome saved = snapshot("save");

        assertThat(saved.exitCode()).as(saved.err()).isZero();
        assertThat(saved.err())
                .contains(
                        "left out the namespace 'already-read'",
                        "left out the namespace 'not-yet-read'",
                        "left out the ontology https://shop.example/payment",
                        "saved 2 namespaces, 0 ontologies, 0 tokens, 0 status overrides and 1 persistent registration");
        assertThat(snapshot("restore").exitCode()).isZero();
    }

    /** Each request that defines namespaces copies and saves the whole table of namespaces. */
    @Test
    @Tag("slow")
    void aRestoreDefinesNamespacesInBatches() throws IOException {
        List<String> names = IntStream.range(0, 120).mapToObj(i -> "team-" + i).toList();
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            String listed = names.stream()
                    .map(name -> ",{'name':'" + name + "','fallback':['default'],'overrides':[]}")
                    .collect(Collectors.joining());
            String manifest = "{'version':2,'tokens':[],'overrides':[],'ontologies':[],"
                    + "'namespaces':[{'name':'default','fallback':[]}" + listed + "]}";
            put(zip, "manifest.json", manifest.replace('\'', '"'));
            put(zip, "instances.yaml", instances());
            for (String name : names) {
                put(zip, "namespaces/" + name + "/instances.yaml", instances());
            }
        }

        assertThat(snapshot("restore").err()).contains("restored 121 namespaces");

        assertThat(requests.stream()
                        .filter(request -> request.contains("putNamespace"))
                        .count())
                .isEqualTo(4);
        assertThat(succeed("namespace list").out().lines().filter(line -> line.matches("team-.* default")))
                .hasSameSizeAs(names);
    }

    private static String instances(String... ids) {
        return List.of(ids).stream()
                .map(id -> "{id: " + id + ", service: shop, host: 10.0.0.1, port: 1}")
                .collect(Collectors.joining(", ", "instances: [", "]"));
    }

    private static void put(ZipOutputStream zip, String name, String text) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(text.getBytes(StandardCharsets.UTF_8));
    }
}
