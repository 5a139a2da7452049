// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code apply} and {@code snapshot restore} remove and replace only what is their own, unless they are forced. */
@Tag("extended")
final class BulkOwnershipTest {

    private static final String CONSUL_ID = "wallet@127-0-0-1";

    private final Path folder;
    private final Path snapshot;
    private final TestingNode node;
    private String registry;

    BulkOwnershipTest(@TempDir Path folder) {
        this.folder = folder;
        this.snapshot = folder.resolve("backup.zip");
        this.node = TestingNode.start(
                folder.resolve("data"), Map.of("http.listen", "127.0.0.1:0", "compat.consul", "true"));
        this.registry = node.address();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Outcome run(String command) {
        return TestingRun.of((command + " --registry " + registry).split(" "));
    }

    private Outcome succeed(String command) {
        Outcome outcome = run(command);
        assertThat(outcome.exitCode()).as("%s: %s", command, outcome).isZero();
        return outcome;
    }

    private String fileOf(String... entries) throws IOException {
        return Files.writeString(folder.resolve("services.yaml"), "instances: [" + String.join(", ", entries) + "]")
                .toString();
    }

    private static String entry(String id, String service, int port) {
        return "{id: '%s', service: %s, host: 127.0.0.1, port: %d}".formatted(id, service, port);
    }

    private void registerThroughConsul(TestingNode at, int port) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + at.httpPort() + "/v1/agent/service/register"))
                .PUT(HttpRequest.BodyPublishers.ofString("{\"Name\": \"wallet\", \"Port\": " + port + "}"))
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(200);
    }

    private void registerOthers() throws IOException, InterruptedException {
        registerThroughConsul(node, 7001);
        succeed("register --once --ttl 1h --name cards --id cards-1 --address 127.0.0.1:7002");
        succeed("register --persistent --name sepa --id copy --address 127.0.0.1:7003 --meta tagbahn.import=old");
    }

    private void putTaxonomy(String concepts) throws IOException {
        String text = "ontology: https://shop.example/ns\nconcepts: {" + concepts + "}\n";
        succeed("ontology put --yes " + Files.writeString(folder.resolve("shop.yaml"), text));
    }

    @Test
    void pruneLeavesWhatServicesAndImportsHaveRegistered() throws Exception {
        registerOthers();
        succeed("apply -f " + fileOf(entry("db", "db", 1)));

        Outcome pruned = succeed("apply --prune -f " + fileOf());

        assertThat(pruned.out()).isEqualTo("deleted db\n");
        assertThat(pruned.err()).contains("kept 2 instances", "--yes");
        assertThat(succeed("instances").out()).contains(CONSUL_ID, "cards-1", "copy");
        assertThat(succeed("apply --prune --yes -f " + fileOf()).err()).contains("2 deleted");
    }

    @Test
    void applyReplacesTheRegistrationsOfOthersOnlyIfForced() throws Exception {
        registerOthers();
        succeed("apply -f " + fileOf(entry("former", "bank", 1), entry("unused", "mail", 1)));
        String file = fileOf(
                entry(CONSUL_ID, "wallet", 1),
                entry("cards-1", "bank", 1),
                entry("copy", "sepa", 1),
                entry("db", "db", 1));

        Outcome refused = run("apply --prune -f " + file);

        assertThat(refused.out()).isEqualTo("created db\ndeleted unused\n");
        assertThat(refused.err()).contains("Consul's API", "running service", "the import 'old'", "--yes");
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(succeed("instances").out()).contains(":7001", ":7002", ":7003", "former");

        assertThat(succeed("apply --yes -f " + file).err()).contains("3 updated");
        assertThat(succeed("apply -f " + file).err()).contains("4 unchanged");
    }

    @Test
    void anExportWithTheRegistrationsOfOthersAppliesUnchanged() throws Exception {
        registerOthers();
        Path file = Files.writeString(
                folder.resolve("export.yaml"), succeed("export").out());

        assertThat(succeed("apply --prune -f " + file).err()).contains("2 unchanged");
    }

    @Test
    void whatApplyHasCopiedFromAnotherClusterIsItsOwnUntilAServiceRegistersIt() throws Exception {
        registerOthers();
        String export = succeed("export").out();
        Path file = folder.resolve("export.yaml");

        try (TestingNode other = TestingNode.start(
                folder.resolve("other"), Map.of("http.listen", "127.0.0.1:0", "compat.consul", "true"))) {
            registry = other.address();
            succeed("apply -f " + Files.writeString(file, export));
            assertThat(succeed("export").out()).isEqualTo(export);
            assertThat(succeed("apply -f " + file).err()).contains("2 unchanged");

            Files.writeString(file, export.replace("port: 700", "port: 800"));
            assertThat(succeed("apply -f " + file).err()).contains("2 updated");
            assertThat(succeed("apply --prune -f " + fileOf()).err()).contains("2 deleted");

            succeed("apply -f " + file);
            succeed("snapshot save " + snapshot);
            registerThroughConsul(other, 7009);
            assertThat(run("apply -f " + file).err()).contains("Consul's API", "1 refused");
            succeed("snapshot restore " + snapshot);
            assertThat(succeed("instances").out()).contains(":7009");
        }
    }

    @Test
    void restoreKeepsWhatDiffersAndRestoresTheRest() throws IOException {
        putTaxonomy("payment: {}");
        succeed("namespace create shared");
        succeed("namespace create prod --fallback shared");
        succeed("apply -f " + fileOf(entry("db", "db", 1), entry("lost", "mail", 2), entry("web", "web", 3)));
        succeed("set-status db draining");
        succeed("set-weight db 5");
        succeed("set-weight web 0");
        succeed("snapshot save " + snapshot);
        putTaxonomy("payment: {}, shipping: {}");
        succeed("namespace set prod --no-fallback");
        succeed("apply --prune -f " + fileOf(entry("db", "db", 5432), entry("web", "web", 3)));
        succeed("set-status db out-of-service");
        succeed("set-weight db 7");
        succeed("set-weight web --clear");
        String overrides = succeed("overrides --json").out();

        Outcome kept = run("snapshot restore " + snapshot);

        assertThat(succeed("concepts --all").out()).contains("shipping");
        assertThat(succeed("export").out()).contains("5432", "lost");
        assertThat(succeed("overrides --json").out()).isEqualTo(overrides);
        assertThat(succeed("namespace list").out()).doesNotContainPattern("prod .* shared");
        assertThat(kept.err())
                .contains(
                        "the ontology https://shop.example/ns",
                        "the namespace 'prod'",
                        "the registration 'db'",
                        "the status override 'db'",
                        "the weight override 'db'",
                        "the weight override 'web'",
                        "--yes");
        assertThat(kept.exitCode()).isEqualTo(2);

        succeed("snapshot restore --yes " + snapshot);
        assertThat(succeed("concepts --all").out()).doesNotContain("shipping");
        assertThat(succeed("export").out()).doesNotContain("5432");
        assertThat(succeed("snapshot restore " + snapshot).err()).doesNotContain("warning");
    }

    /** Each bit of the number stands for something that reaches the new cluster before the restore does. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void recoveryNeedsNoFlagWhateverHasArrivedFirst(int arrived) throws Exception {
        String running = "register --once --ttl 1h --name cards --id cards-1 --address 127.0.0.1:7002";
        putTaxonomy("payment: {}");
        succeed("namespace create shared");
        succeed("namespace set default --fallback shared");
        succeed("apply -f " + fileOf(entry("db", "db", 1)));
        registerThroughConsul(node, 7001);
        succeed(running);
        succeed("set-status cards-1 draining");
        succeed("set-weight cards-1 5");
        succeed("snapshot save " + snapshot);

        try (TestingNode fresh = TestingNode.start(
                folder.resolve("new"), Map.of("http.listen", "127.0.0.1:0", "compat.consul", "true"))) {
            registry = fresh.address();
            succeed(running);
            registerThroughConsul(fresh, 7009);
            if ((arrived & 1) != 0) {
                putTaxonomy("payment: {}");
            }
            if ((arrived & 2) != 0) {
                succeed("apply -f " + fileOf(entry("db", "db", 1)));
            }
            if ((arrived & 4) != 0) {
                succeed("namespace create shared");
                if ((arrived & 2) != 0) {
                    // With all of its items back, the cluster cannot be told from one whose fallback was cleared.
                    succeed("namespace set default --fallback shared");
                }
            }

            succeed("snapshot restore " + snapshot);

            assertThat(succeed("instances").out()).contains("draining", ":7009", "db");
            assertThat(succeed("namespace list").out()).containsPattern("default .* shared");
            assertThat(succeed("snapshot restore " + snapshot).err()).doesNotContain("warning");
        }
    }

    @Test
    void wildcardHostOfAnEarlierReleaseIsRestoredButNotApplied() throws IOException {
        succeed("snapshot save " + snapshot);
        String wildcard = "{id: db, service: db, host: 0.0.0.0, port: 5432}";
        try (FileSystem zip = FileSystems.newFileSystem(snapshot)) {
            Files.copy(Path.of(fileOf(wildcard)), zip.getPath("instances.yaml"), StandardCopyOption.REPLACE_EXISTING);
        }

        Outcome refused = run("apply -f " + fileOf(entry("cache", "cache", 1), wildcard));
        assertThat(refused.err()).contains("db", "an address to listen on");
        assertThat(run("instances").out()).doesNotContain("cache");

        assertThat(succeed("snapshot restore " + snapshot).err()).contains("an address to listen on");
        assertThat(succeed("instances").out()).contains("0.0.0.0:5432");
        succeed("apply -f " + fileOf(wildcard));
    }

    @Test
    void restoreWithPruneLeavesWhatServicesAndImportsHaveRegistered() throws Exception {
        succeed("snapshot save " + snapshot);
        registerOthers();
        succeed("set-status " + CONSUL_ID + " draining");
        succeed("namespace create busy");
        succeed("namespace create idle");
        succeed("register --once --ttl 1h -n busy --name jobs --id job --address 127.0.0.1:7004");

        Outcome pruned = succeed("snapshot restore --prune " + snapshot);

        assertThat(succeed("instances -A").out()).contains(CONSUL_ID, "draining", "copy", "job");
        assertThat(succeed("namespace list").out()).doesNotContainPattern("idle +active");
        assertThat(pruned.err()).contains("the namespace 'busy'", "--yes");
        succeed("snapshot restore --prune --yes " + snapshot);
        assertThat(run("instances -A").out()).doesNotContain(CONSUL_ID, "copy", "job");
    }

    @Test
    void restorePrunesAnOntologyInUseOnlyIfForced() throws IOException {
        succeed("snapshot save " + snapshot);
        putTaxonomy("payment: {}");
        succeed("register --once --ttl 1h --name cards --concept payment --address 127.0.0.1:7002");

        Outcome refused = run("snapshot restore --prune " + snapshot);

        assertThat(refused.err()).contains("cannot delete the ontology https://shop.example/ns", "--yes");
        assertThat(refused.exitCode()).isEqualTo(2);
        succeed("snapshot restore --prune --yes " + snapshot);
        assertThat(run("ontology list").out()).doesNotContain("shop.example");
    }

    @Test
    void repeatedCommandsNeedNoFlagWhileOneOfThreeNodesIsDown() throws IOException {
        putTaxonomy("payment: {}, card-payment: {is-a: payment}");
        putTaxonomy("payment: {}");
        succeed("namespace create shared --max-instances 9");
        succeed("namespace set default --fallback shared");
        assertThat(TestingRun.at(node, "token", "create", "--allow", "read namespace=shared")
                        .exitCode())
                .isZero();
        succeed("apply -f " + fileOf(entry("db", "db", 1)));
        String running = "register --once --ttl 1h --name cards --id cards-1 --address 127.0.0.1:7002";
        succeed(running);
        succeed("set-status cards-1 draining");
        succeed("snapshot save " + snapshot);

        try (RegistryCluster cluster = RegistryCluster.start(folder.resolve("new"), 3)) {
            registry = cluster.addresses();
            succeed(running);
            cluster.kill(2);
            for (int round = 0; round < 2; round++) {
                succeed("snapshot restore --timeout 1m " + snapshot);
                succeed("apply --prune -f " + fileOf(entry("db", "db", 1), entry("cache", "cache", 2)));
            }
            assertThat(succeed("overrides").out()).contains("cards-1");
        }
    }
}
