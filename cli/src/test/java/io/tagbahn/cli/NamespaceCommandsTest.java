// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.command.NamespaceOption;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.model.Instance;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@code namespace} command, and the other commands in a namespace. Each test uses names of its own. */
@Tag("extended")
final class NamespaceCommandsTest {

    @TempDir
    private static Path folder;

    private static TestingNode node;

    @BeforeAll
    static void start() {
        node = TestingNode.start(folder.resolve("node"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Outcome run(TestingNode target, String command) {
        return TestingRun.at(target, command.split(" "));
    }

    private static String succeed(TestingNode target, String command) {
        Outcome outcome = run(target, command);
        assertThat(outcome.exitCode()).as("%s: %s", command, outcome).isZero();
        return outcome.out();
    }

    private static String succeed(String command) {
        return succeed(node, command);
    }

    private static void assertRefused(String command, String... messages) {
        Outcome outcome = run(node, command);
        assertThat(outcome.exitCode()).as("%s: %s", command, outcome).isEqualTo(2);
        assertThat(outcome.err()).contains(messages);
    }

    private static String register(String namespace, String service, int port, String mode) {
        return "register --namespace %s --name %s --id one-%d --address 10.0.0.1:%d %s"
                .formatted(namespace, service, port, port, mode);
    }

    @Test
    void definitionsAreCreatedChangedListedAndDeleted() throws IOException {
        succeed("namespace create base");
        succeed("namespace create base");
        assertThat(run(node, "namespace create top --fallback base,default --max-instances 5")
                        .err())
                .isEqualTo("tagbahn: created namespace top\n");
        succeed("namespace set top --fallback base");
        succeed(register("top", "web", 1, "--once"));

        assertThat(succeed("namespace list")).containsPattern("top +active +1 +5 +base\\n");
        assertRefused("namespace create top", "tagbahn namespace set top");
        assertRefused("namespace create Top", "did you mean 'top'?");
        assertRefused("namespace create other --fallback bass", "did you mean 'base'?");
        assertRefused("namespace set topp --no-fallback", "did you mean 'top'?");
        assertRefused("namespace set top --max-instances many", "--max-instances");
        assertRefused("namespace delete base", "is a fallback of 'top'");
        assertRefused("namespace delete top", "--force");
        assertRefused("namespace delete default --force", "cannot be deleted");
        assertRefused("discover web --namespace topp", "did you mean 'top'?");
        assertRefused("instances --namespace topp", "did you mean 'top'?");
        assertRefused(register("topp", "web", 1, "--once"), "did you mean 'top'?");
        succeed("namespace set top --no-fallback --max-instances none");
        succeed("namespace delete base");
        assertThat(succeed("namespace list"))
                .containsPattern("top +active +1 +- +-\\n")
                .doesNotContain("base");
        assertThat(Files.readString(folder.resolve("node/audit.log")))
                .contains("putNamespace", "deleteNamespace", "base,default");
    }

    @Test
    void aLookupOfAServiceIgnoresTagsOfThatSpellingAlsoInAFallback() {
        succeed("namespace create stores");
        succeed("namespace create trial --fallback stores");
        succeed(register("stores", "redis", 1, "--once --ttl 10m"));
        succeed(register("stores", "sessions", 2, "--once --ttl 10m --tag redis --tag cache"));
        succeed(register("trial", "sessions", 3, "--once --ttl 10m --tag redis"));

        for (String options : List.of("stores", "trial", "stores --limit 5", "trial --where service=redis")) {
            assertThat(succeed("discover --name redis --namespace " + options))
                    .contains("10.0.0.1:1")
                    .doesNotContain("10.0.0.1:2", "10.0.0.1:3");
        }
        assertThat(succeed("discover redis --namespace stores")).contains("10.0.0.1:1", "10.0.0.1:2");
        Outcome onlyATag = run(node, "discover --name cache --namespace stores");
        assertThat(onlyATag.exitCode()).isOne();
        assertThat(onlyATag.err()).contains("use --tag cache");
        assertRefused("discover --name redis --where service=sessions", "--name", "--where");
    }

    @Test
    void aNamedTargetFallsBackPastTagsUntilTheServiceAppears() {
        succeed("namespace create queues");
        succeed("namespace create draft --fallback queues");
        succeed(register("queues", "kafka", 1, "--once --ttl 10m"));
        succeed(register("draft", "orders", 2, "--once --ttl 10m --tag kafka"));

        try (RegistryClient client = TestClients.connect(node.address());
                InstanceWatch watch = InstanceWatch.of(
                        client, CallTarget.named("kafka").inNamespace("draft"), InstanceWatch.Listener.NONE)) {
            awaitPorts(watch, 1);
            succeed(register("queues", "kafka", 3, "--once --ttl 10m"));
            awaitPorts(watch, 1, 3);
            succeed(register("draft", "kafka", 4, "--once --ttl 10m"));
            awaitPorts(watch, 4);
        }
    }

    private static void awaitPorts(InstanceWatch watch, Integer... ports) {
        await().untilAsserted(() -> assertThat(watch.instances().orElse(List.of()))
                .extracting(Instance::port)
                .containsExactlyInAnyOrder(ports));
    }

    @Test
    void aNamespaceThatIsCreatedAgainStartsEmpty() {
        succeed("namespace create again");
        succeed(register("again", "mail", 1, "--once"));
        succeed(register("again", "mail", 2, "--persistent"));
        succeed("set-status --namespace again --id one-1 draining");

        succeed("namespace delete again --force");
        succeed("namespace create again");

        assertThat(run(node, "instances --namespace again").exitCode()).isOne();
        succeed(register("again", "mail", 1, "--once"));
        assertThat(succeed("discover mail --namespace again"))
                .contains("10.0.0.1:1")
                .doesNotContain("10.0.0.1:2");
    }

    @Test
    void outputNamesTheNamespaceWhereItIsNotTheRequestedOne() {
        succeed("namespace create staging");
        succeed("namespace create pr-1 --fallback staging");
        succeed(register("staging", "cards", 1, "--once"));
        succeed(register("default", "cards", 2, "--once"));

        assertThat(succeed("discover cards --namespace pr-1")).contains("10.0.0.1:1", "namespace staging");
        assertThat(succeed("discover cards --namespace pr-1 --json")).containsPattern("\"namespace\": ?\"staging\"");
        assertThat(run(node, "discover cards --namespace pr-1 --no-fallback").err())
                .contains("nothing found in the namespace pr-1");
        assertThat(run(node, "discover cards --namespace pr-1 --no-fallback").exitCode())
                .isOne();
        Outcome byVariable = new TestingRun()
                .with(NamespaceOption.VARIABLE, "staging")
                .run("discover", "cards", "--registry", node.address());
        assertThat(byVariable.out()).contains("10.0.0.1:1").doesNotContain("namespace");
        assertThat(succeed("instances -A"))
                .containsPattern("default +cards +one-2")
                .containsPattern("staging +cards +one-1");
        assertThat(succeed("services --all-namespaces"))
                .containsPattern("staging +cards +up")
                .doesNotContain("pr-1");
        assertThat(succeed("names -A")).contains("default  cards", "staging  cards");
        assertRefused("instances -A --namespace staging", "cannot be used together");
    }

    @Test
    void aFullNamespaceRejectsOnlyNewInstancesAndTheMetricsShowIt() throws IOException {
        succeed("namespace create small --max-instances 1");
        succeed(register("small", "job", 1, "--once"));

        assertRefused(register("small", "job", 2, "--persistent"), "limit of 1 instance;");
        succeed(register("small", "job", 1, "--once"));
        succeed("deregister --namespace small --id one-1");
        succeed(register("small", "job", 2, "--persistent"));
        await().untilAsserted(() -> assertThat(URI.create("http://127.0.0.1:" + node.httpPort() + "/metrics")
                        .toURL()
                        .openStream())
                .asString(StandardCharsets.UTF_8)
                .contains(
                        "tagbahn_namespace_instances{namespace=\"small\"} 1.0",
                        "tagbahn_namespace_instances_max{namespace=\"small\"} 1.0",
                        "tagbahn_namespace_instances_max{namespace=\"default\"} +Inf"));
    }

    @Test
    void pruningStaysWithinTheNamespace() throws IOException {
        succeed("namespace create left");
        succeed("namespace create right");
        succeed(register("left", "db", 11, "--persistent"));
        succeed(register("right", "db", 12, "--persistent"));
        succeed(register("default", "db", 13, "--persistent"));
        String left = succeed("export --namespace left");
        Path file = Files.writeString(folder.resolve("left.yaml"), left);

        assertThat(succeed("apply --prune --namespace right -f " + file)).isEqualTo("created one-11\ndeleted one-12\n");

        assertThat(succeed("apply --prune --namespace left -f " + file)).isEmpty();
        assertThat(succeed("export --namespace right")).isEqualTo(left);
        assertThat(succeed("export")).contains("one-13").doesNotContain("one-11");
    }

    @Test
    void aSnapshotRestoresAllNamespacesAndTheySurviveARestart() throws IOException {
        Path file = folder.resolve("backup.zip");
        String definitions;
        String instances;
        try (TestingNode source = TestingNode.start(folder.resolve("source"))) {
            succeed(source, "snapshot save " + file);
            assertThat(manifest(file)).contains("\"version\":1").doesNotContain("namespaces");
            succeed(source, "namespace create z");
            succeed(source, "namespace create a --fallback z");
            succeed(source, "namespace set default --fallback a");
            for (String namespace : List.of("a", "z", "default")) {
                succeed(source, register(namespace, "db", 1, "--persistent"));
            }
            succeed(source, "namespace set z --max-instances 0");
            succeed(source, "set-status --namespace z --id one-1 draining --reason moving");
            succeed(source, "snapshot save " + file);
            definitions = succeed(source, "namespace list");
            instances = succeed(source, "instances -A");
        }
        assertThat(manifest(file)).contains("\"version\":2");

        try (TestingNode target = TestingNode.start(folder.resolve("target"))) {
            succeed(target, "snapshot restore " + file);
            succeed(target, "snapshot restore " + file);
        }

        try (TestingNode target = TestingNode.start(folder.resolve("target"))) {
            assertThat(succeed(target, "namespace list")).isEqualTo(definitions);
            assertThat(succeed(target, "instances -A")).isEqualTo(instances).containsOnlyOnce("moving");
        }
    }

    private static String manifest(Path snapshot) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(snapshot)) {
            return Files.readString(zip.getPath("manifest.json"));
        }
    }
}
