// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.command.RegistryOptions;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Output;
import io.tagbahn.cli.console.StopSignal;
import io.tagbahn.server.node.Build;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Query commands, and their errors when no node is reachable. */
@Tag("extended")
final class QueryCommandsTest {

    @TempDir
    private static Path data;

    private static TestingNode node;

    @BeforeAll
    static void startNode() {
        node = TestingNode.start(data);
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @Test
    void nodeReportsItsState() {
        Outcome outcome = TestingRun.at(node, "node", "--json");
        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.err()).isEmpty();
        JsonObject status = outcome.json().getAsJsonObject();
        assertThat(status.keySet())
                .containsExactly(
                        "id",
                        "version",
                        "ready",
                        "hasMajority",
                        "replicas",
                        "tags",
                        "instances",
                        "ontologyVersion",
                        "uptimeMillis",
                        "bytes",
                        "bytesMax");
        assertThat(status.get("bytes").getAsLong())
                .isBetween(0L, status.get("bytesMax").getAsLong());
        assertThat(status.get("id").getAsString()).isEqualTo(node.id());
        assertThat(status.get("ready").getAsBoolean()).isTrue();
        assertThat(status.get("hasMajority").getAsBoolean()).isTrue();
        assertThat(TestingRun.at(node, "node").out())
                .contains(node.id(), "majority   yes", "MiB for registrations (0%)");
    }

    @Test
    void versionAndMembersOverHttpShowTheCommitIfTheBuildHasOne() throws Exception {
        assertThat(TestingRun.of("--version").out().strip())
                .endsWith(Build.commit().map(id -> " (commit " + id + ")").orElse("(not packaged)"));
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/v1/members"))
                .build();
        String members = HttpClient.newHttpClient()
                .send(request, BodyHandlers.ofString())
                .body();
        assertThat(Pattern.compile("\"commit\": ?\"(.*?)\"")
                        .matcher(members)
                        .results()
                        .map(found -> found.group(1))
                        .findFirst())
                .isEqualTo(Build.commit());
    }

    @Test
    void membersListsTheNode() {
        JsonObject member = TestingRun.at(node, "members", "--json")
                .json()
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject();
        assertThat(member.keySet())
                .containsExactly(
                        "id",
                        "address",
                        "state",
                        "incarnation",
                        "zone",
                        "ringShare",
                        "commit",
                        "replicas",
                        "requestedReplicas",
                        "voter");
        assertThat(member.get("voter").getAsBoolean()).isTrue();
        assertThat(member.get("commit"))
                .isEqualTo(new Gson().toJsonTree(Build.commit().orElse(null)));
        assertThat(TestingRun.of("--version").out()).contains(Build.commit().orElse("tagbahn"));
        assertThat(member.get("address").getAsString()).isEqualTo(node.address());
        assertThat(member.get("state").getAsString()).isEqualTo("ALIVE");
        assertThat(member.get("zone").isJsonNull()).isTrue();
        assertThat(member.get("ringShare").getAsInt()).isEqualTo(1);
        assertThat(TestingRun.at(node, "members").out())
                .contains(node.id(), "100.0 %", "VOTER", " yes", "REPLICAS")
                .endsWith(" 3\n");
    }

    @Test
    void ownersOfATagAreNodeIds() {
        Outcome outcome = TestingRun.at(node, "owners", ":x", "--prefix", "=http://a/", "--json");
        assertThat(outcome.json().getAsJsonArray().get(0).getAsString()).isEqualTo(node.id());
        assertThat(TestingRun.at(node, "owners", "x").out()).isEqualTo(node.id() + "\n");
    }

    @Test
    void emptyRegistryFindsNothing() {
        Outcome plain = TestingRun.at(node, "names");
        assertThat(plain.exitCode()).isEqualTo(1);
        assertThat(plain.out()).isEmpty();
        Outcome json = TestingRun.at(node, "names", "--json");
        assertThat(json.exitCode()).isEqualTo(1);
        assertThat(json.out()).isEqualTo("[]\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "9223372036854775808", "x"})
    void limitOutOfRangeIsRefused(String limit) {
        Outcome outcome = TestingRun.at(node, "names", "--limit", limit);
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains("--limit");
    }

    @Test
    void registryOptionOverridesTheEnvironmentVariable() {
        Outcome outcome = new TestingRun()
                .with(RegistryOptions.VARIABLE, "127.0.0.1:1")
                .run("node", "--registry", node.address());
        assertThat(outcome.exitCode()).isZero();
    }

    @Test
    void anyReachableNodeIsEnough() {
        assertThat(TestingRun.of("node", "--registry", "127.0.0.1:1," + node.address())
                        .exitCode())
                .isZero();
        assertThat(TestingRun.of("node", "--registry", "127.0.0.1:1", "--registry", node.address())
                        .exitCode())
                .isZero();
    }

    @Test
    void badVariableIsNamed() {
        Outcome outcome =
                new TestingRun().with(RegistryOptions.VARIABLE, "nonsense").run("node");
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains("TAGBAHN_REGISTRY");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node",
                "members",
                "names",
                "owners x",
                "discover --name x",
                "discover --tag x --json",
                "discover --concept urn:x",
                "deregister --id x",
                "set-status --id x up",
                "register --name x --address 10.0.0.1:80 --wait 0s",
                "register --name x --address 10.0.0.1:80 --once --json"
            })
    void withoutARegistryEveryCommandExitsWithThreeAndSaysWhatToDo(String command) {
        Outcome outcome =
                new TestingRun().with(RegistryOptions.VARIABLE, "127.0.0.1:1").run(command.split(" "));
        assertThat(outcome.exitCode()).isEqualTo(3);
        assertThat(outcome.out()).isEmpty();
        List<String> lines = outcome.err().lines().toList();
        assertThat(lines).hasSize(2);
        assertThat(lines.get(0)).startsWith("tagbahn: ").contains("127.0.0.1:1");
        assertThat(lines.get(1)).contains("tagbahn serve").contains("--registry");
    }

    @Test
    void stackTraceIsShownOnlyWhenAskedFor() {
        String[] quiet = {"node", "--registry", "127.0.0.1:1"};
        String[] verbose = {"node", "--registry", "127.0.0.1:1", "-v"};
        assertThat(TestingRun.of(quiet).err()).doesNotContain("io.tagbahn.model");
        assertThat(TestingRun.of(verbose).err()).contains("io.tagbahn.model.Unreachable");
    }

    @Test
    void brokenPipeIsNotAnErrorButAFullDiskIs() throws IOException {
        Pipe pipe = Pipe.open();
        pipe.source().close();
        try (OutputStream unread = Channels.newOutputStream(pipe.sink())) {
            assertThat(runInto(unread)).isEqualTo(new Outcome(0, "", ""));
        }
        assertThat(runInto("No space left on device").exitCode()).isEqualTo(3);
        assertThat(runInto("No space left on device").err())
                .contains("standard output")
                .contains("No space left")
                .hasLineCount(1);
    }

    private static Outcome runInto(String failure) {
        return runInto(new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException(failure);
            }
        });
    }

    private static Outcome runInto(OutputStream broken) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Environment environment = new Environment(
                InputStream.nullInputStream(),
                new Output(broken),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                Map.of(RegistryOptions.VARIABLE, node.address()),
                System::nanoTime,
                new StopSignal());
        int exitCode = new Tagbahn(environment).run("node");
        return new Outcome(exitCode, "", err.toString(StandardCharsets.UTF_8));
    }
}
