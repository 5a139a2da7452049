// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Output;
import io.tagbahn.cli.console.StopSignal;
import io.tagbahn.net.TlsIdentity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code import} into a real node, from a scripted source. {@code tests/third-party/spring} imports the real ones. */
@Tag("extended")
final class ImportCommandTest extends ImportFixture {

    @Test
    void copiesGoIntoTheChosenNamespace() {
        consulHas(entry("web-1", 80, "passing"));
        eurekaHas("shop-1 UP");
        TestingRun.at(node, "namespace", "create", "legacy");

        assertThat(importFrom("consul", "--into", "legacy").exitCode()).isZero();
        assertThat(importFrom("eureka", "--into", "legacy").exitCode()).isZero();

        assertThat(importFrom("consul", "--into", "legacy").out()).isEmpty();
        assertThat(TestingRun.at(node, "export", "--namespace", "legacy").out()).contains("web-1", "shop-1");
        assertThat(TestingRun.at(node, "export").out()).doesNotContain("web-1", "shop-1");
        assertThat(importFrom("consul", "--into", "legasy").err()).contains("did you mean 'legacy'?");
    }

    private static void registerDirectly(String service, String id, String kind) {
        Outcome outcome =
                TestingRun.at(node, "register", "--name", service, "--address", "10.0.0.9:9", "--id", id, kind);
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    }

    private static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10)).until(condition);
    }

    @Test
    void copiesFollowTheSourcesInstancesAndTheirHealth() {
        consulHas(entry("a", 81, "passing"), entry("b", 82, "critical"));
        assertThat(importFrom("consul", "--dry-run").out())
                .isEqualTo("created a@10-0-0-1 (dry run)\ncreated b@10-0-0-1 (dry run)\n");
        assertThat(discover("web")).isEmpty();
        assertThat(importFrom("consul").exitCode()).isZero();
        assertThat(discover("v2")).contains("10.0.0.1:81").doesNotContain("10.0.0.1:82");
        assertThat(importFrom("consul").err()).contains("0 created, 0 updated, 0 deleted, 2 unchanged");

        consulHas(entry("b", 82, "passing"));
        assertThat(importFrom("consul").out()).isEqualTo("updated b@10-0-0-1\ndeleted a@10-0-0-1\n");
        assertThat(discover("web")).contains("10.0.0.1:82").doesNotContain("10.0.0.1:81");

        consulHas(entry("a", 81, "warning"), entry("b", 82, "critical"));
        assertThat(importFrom("consul").out()).isEqualTo("created a@10-0-0-1\nupdated b@10-0-0-1\n");
        assertThat(discover("web")).contains("10.0.0.1:81").doesNotContain("10.0.0.1:82");
    }

    @Test
    void otherRegistrationsAreNeitherOverwrittenNorDeleted() {
        eurekaHas("leased UP", "persistent UP", "down DOWN");
        importFrom("eureka");
        assertThat(TestingRun.at(node, "instances", "--status", "out-of-service")
                        .out())
                .contains("shop/down")
                .doesNotContain("shop/leased");
        registerDirectly("shop", "shop/leased", "--once");
        registerDirectly("shop", "shop/persistent", "--persistent");
        assertThat(importFrom("eureka").err()).contains("0 updated, 0 deleted, 1 unchanged, 2 registered directly");
        assertThat(importFrom("eureka", "--name", "second").err())
                .contains("skipped shop/down: another import has copied it; to take over, pass --name " + url());

        eurekaHas();
        assertThat(importFrom("eureka", "--name", "second", "--allow-empty").out())
                .isEmpty();
        Outcome empty = importFrom("eureka");
        assertThat(empty.err()).contains("pass --allow-empty", "0 deleted", "1 kept");
        assertThat(empty.exitCode()).isEqualTo(2);
        assertThat(importFrom("eureka", "--allow-empty").out()).isEqualTo("deleted shop/down\n");
        assertThat(TestingRun.at(node, "instances").out()).contains("shop/leased", "shop/persistent");
        TestingRun.at(node, "deregister", "shop/leased");
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"created, --once", "updated, --persistent", "deleted, --once", "deleted, --persistent"})
    void instanceThatRegistersBetweenTheReadAndTheWriteStays(String change, String kind) {
        // More than are written at once, so that the last write starts after the first is printed.
        String prefix = change + kind;
        String[] ids = IntStream.range(10, 45).mapToObj(n -> prefix + n).toArray(String[]::new);
        String last = "shop/" + prefix + 44;
        if (!change.equals("created")) {
            eurekaHas(Stream.of(ids).map(id -> id + " DOWN").toArray(String[]::new));
            importFrom("eureka");
        }
        eurekaHas(Stream.of(ids)
                .filter(id -> !change.equals("deleted"))
                .map(id -> id + " UP")
                .toArray(String[]::new));
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                if (size() == 0) {
                    registerDirectly("moved", last, kind);
                }
                super.write(bytes, offset, length);
            }
        };
        PrintStream err = new PrintStream(new ByteArrayOutputStream(), true, UTF_8);

        new Tagbahn(new Environment(
                        InputStream.nullInputStream(),
                        new Output(out),
                        err,
                        Map.of(),
                        System::nanoTime,
                        new StopSignal()))
                .run(arguments("eureka", "--allow-empty"));

        assertThat(out.toString(UTF_8).lines()).hasSize(34).allMatch(line -> line.startsWith(change));
        assertThat(discover("moved")).contains(last);
        TestingRun.at(node, "deregister", last);
    }

    @Test
    void badEntriesAreReportedAndTheRestIsCopied() {
        consulHas(entry("bad", 70_000, "passing"), entry("good", 81, "passing"), entry("good", 82, "passing"));
        responses.put(CATALOG, "{\"web\": [], \"a/b c\": []}");
        responses.put("/v1/health/service/a%2Fb%20c", "[]");

        Outcome outcome = importFrom("consul");

        assertThat(outcome.out()).isEqualTo("created good@10-0-0-1\n");
        assertThat(outcome.err()).contains("skipped web 'bad' on vm", "Port", "also gets the id good@", "2 skipped");
        assertThat(outcome.exitCode()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"0s, 1 deleted", "1h, 1 kept"})
    void followKeepsTheCopiesWhileTheSourceFails(String grace, String afterwards) {
        responses.put(APPS, "503");
        TestingRun run = new TestingRun();
        CompletableFuture<Outcome> outcome = CompletableFuture.supplyAsync(
                () -> run.run(arguments("eureka", "--follow", "--interval", "10ms", "--grace", grace)));
        try {
            eventually(() -> requests.size() > 2);
            assertThat(run.err()).containsOnlyOnce("status 503");
            eurekaHas("one UP", "two UP");
            eventually(() -> run.err().contains("2 created"));
            Map.of(
                            "401",
                            "status 401",
                            "{\"applications\": {",
                            "malformed JSON",
                            "{\"applications\": {}}",
                            "no instance")
                    .forEach((response, warning) -> {
                        responses.put(APPS, response);
                        eventually(() -> run.err().contains(warning));
                        assertThat(discover("shop")).contains("shop/one", "shop/two");
                    });
            eurekaHas("two UP", "three UP");
            eventually(() -> run.err().contains(afterwards));
        } finally {
            run.stop().raise();
        }
        assertThat(outcome.join().exitCode()).isZero();
    }

    @ParameterizedTest
    @CsvSource({CATALOG, WEB})
    void copiesThatAclsHideAreKept(String filteredPath) {
        consulHas(entry("a", 81, "passing"), entry("hidden", 82, "passing"));
        importFrom("consul");
        consulHas(entry("a", 83, "passing"));
        headers.put(filteredPath, "X-Consul-Results-Filtered-By-ACLs=true");

        Outcome outcome = importFrom("consul", "--allow-empty");

        assertThat(outcome.out()).isEqualTo("updated a@10-0-0-1\n");
        assertThat(outcome.err()).contains("ACLs hide", "--allow-filtered", "1 kept");
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(importFrom("consul", "--allow-filtered").out()).isEqualTo("deleted hidden@10-0-0-1\n");
    }

    @Test
    void consulWithoutALeaderChangesNothing() {
        consulHas(entry("a", 81, "passing"));
        headers.put(WEB, "X-Consul-KnownLeader=false");

        assertThat(importFrom("consul").err()).contains("has no leader");
        assertThat(discover("web")).isEmpty();
    }

    @Test
    void followWaitsForAEurekaThatHasJustStarted() {
        responses.put(APPS, "403");
        TestingRun run = new TestingRun();
        CompletableFuture<Outcome> outcome =
                CompletableFuture.supplyAsync(() -> run.run(arguments("eureka", "--follow", "--interval", "10ms")));
        try {
            eventually(() -> requests.size() > 2 || outcome.isDone());
            eurekaHas("late UP");
            eventually(() -> run.err().contains("1 created") || outcome.isDone());
        } finally {
            run.stop().raise();
        }
        assertThat(outcome.join().err()).contains("after it starts", "1 created");
        assertThat(outcome.join().exitCode()).isZero();
    }

    @Test
    void followerKeepsItsLastGoodCredentialsUntilTheFileIsUsable(@TempDir Path folder) throws Exception {
        consulHas(entry("rotating", 81, "passing"));
        Path file = Files.writeString(folder.resolve("credentials"), "first");
        TestingRun run = new TestingRun();
        CompletableFuture<Outcome> outcome = CompletableFuture.supplyAsync(() ->
                run.run(arguments("consul", "--follow", "--interval", "10ms", "--credentials-file", file.toString())));
        try {
            eventually(() -> !requests.isEmpty());
            Path next = Files.move(file, folder.resolve("next"));
            eventually(() -> run.err().contains("cannot reload"));
            int before = requests.size();
            eventually(() -> requests.size() > before + 5);

            Files.move(Files.writeString(next, "second"), file);
            eventually(() -> requests.contains("second null"));
        } finally {
            run.stop().raise();
        }
        assertThat(outcome.join().err()).containsOnlyOnce("cannot reload");
        assertThat(requests).containsOnly("first null", "second null");
    }

    /** Lists one instance at the source, and returns its id here. The kind says how it is taken out of service. */
    private String sourceHas(String kind, String id, boolean overridden) {
        if (kind.equals("eureka")) {
            eurekaHas(id + (overridden ? " OUT_OF_SERVICE" : " UP"));
            String override = "\"overriddenStatus\": \"" + (overridden ? "OUT_OF_SERVICE" : "UNKNOWN") + "\", \"app\"";
            responses.computeIfPresent(APPS, (path, body) -> body.replace("\"app\"", override));
            return "shop/" + id;
        }
        String maintenance = "[{\"CheckID\": \"%s\", \"Status\": \"critical\", \"Notes\": \"new\\ndisk\"}, "
                .formatted(kind.equals("node") ? "_node_maintenance" : "_service_maintenance:" + id);
        consulHas(entry(id, 81, "passing")
                .replace("10.0.0.1", "127.0.0.1")
                .replace("[{", overridden ? maintenance + "{" : "[{"));
        return id + "@127-0-0-1";
    }

    private static String product(String kind) {
        return kind.equals("eureka") ? "eureka" : "consul";
    }

    private static boolean isInService(String id) {
        return (discover("shop") + discover("web")).contains(id);
    }

    private static void send(String method, String path, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
    }

    @ParameterizedTest
    @CsvSource({"eureka", "service", "node"})
    void overrideHoldsWhenTheInstanceRegistersHere(String kind) throws Exception {
        String name = "held-" + kind;
        String id = sourceHas(kind, name, true);
        assertThat(importFrom(product(kind)).out()).isEqualTo("created " + id + "\n");
        assertThat(importFrom(product(kind)).err()).contains("1 unchanged");

        if (kind.equals("eureka")) {
            send("POST", APPS + "/SHOP", """
                    {"instance": {"app": "SHOP", "instanceId": "%s", "status": "UP", "hostName": "10.0.0.2",
                     "ipAddr": "10.0.0.2", "dataCenterInfo": {"name": "MyOwn"}}}""".formatted(name));
        } else {
            send("PUT", "/v1/agent/service/register", "{\"ID\": \"" + name + "\", \"Name\": \"web\", \"Port\": 81}");
        }
        assertThat(importFrom(product(kind)).err()).contains("1 registered directly");
        assertThat(isInService(id)).isFalse();

        if (kind.equals("eureka")) {
            send("DELETE", APPS + "/SHOP/" + name + "/status?value=UP", "");
        } else {
            send("PUT", "/v1/agent/service/maintenance/" + name + "?enable=false", "");
        }
        assertThat(isInService(id)).isTrue();
        TestingRun.at(node, "deregister", id);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"eureka", "service"})
    void overrideFollowsTheSourceButAnOperatorsStays(String kind) {
        String name = "followed-" + kind;
        String id = sourceHas(kind, name, false);
        Consumer<Boolean> importWithOverride = overridden -> {
            sourceHas(kind, name, overridden);
            assertThat(importFrom(product(kind)).exitCode()).isZero();
        };
        for (boolean overridden : List.of(false, true, false, true)) {
            importWithOverride.accept(overridden);
            assertThat(isInService(id)).isEqualTo(!overridden);
        }

        sourceHas(kind, "other", false);
        assertThat(importFrom(product(kind)).out()).contains("deleted " + id);
        importWithOverride.accept(false);
        assertThat(isInService(id)).as("the override has ended with its copy").isTrue();

        for (String status : List.of("draining", "out-of-service")) {
            TestingRun.at(node, "set-status", "--id", id, status);
            importWithOverride.accept(true);
            importWithOverride.accept(false);
            assertThat(isInService(id)).as("set before the source's").isFalse();

            TestingRun.at(node, "set-status", "--id", id, "up");
            importWithOverride.accept(true);
            TestingRun.at(node, "set-status", "--id", id, status);
            importWithOverride.accept(false);
            assertThat(isInService(id)).as("set after the source's").isFalse();
        }
    }

    @Test
    void maintenanceIsCopiedWhileACheckFails() {
        String id = "failing@127-0-0-1";
        BiConsumer<Boolean, String> importAs = (overridden, health) -> {
            sourceHas("service", "failing", overridden);
            responses.computeIfPresent(WEB, (path, body) -> body.replace("passing", health));
            assertThat(importFrom("consul").exitCode()).isZero();
        };
        importAs.accept(true, "critical");
        importAs.accept(false, "passing");
        assertThat(isInService(id)).isTrue();

        importAs.accept(false, "critical");
        importAs.accept(true, "critical");
        registerDirectly("web", id, "--persistent");
        assertThat(isInService(id)).isFalse();
    }

    @Test
    void tokenThatMayNotOverrideCopiesTheRestAndWarns(@TempDir Path data) {
        String admin = TestingRun.of("token", "bootstrap", "--data-dir", data.toString())
                .out()
                .strip();
        try (TestingNode guarded = TestingNode.start(data, Map.of("access.mode", "tokens"))) {
            Supplier<Outcome> create = () -> new TestingRun()
                    .with("TAGBAHN_TOKEN", admin)
                    .run("token", "create", "--scope", "read", "--scope", "register", "--registry", guarded.address());
            eventually(() -> create.get().exitCode() == 0);
            String id = sourceHas("eureka", "denied", true);

            Outcome outcome = new TestingRun()
                    .with("TAGBAHN_TOKEN", create.get().out().strip())
                    .run("import", "--from", "eureka", url(), "--registry", guarded.address());

            assertThat(outcome.out()).isEqualTo("created " + id + "\n");
            assertThat(outcome.err()).contains("are not copied", "scope operate");
            assertThat(outcome.exitCode()).isZero();
        }
    }

    @Test
    void oneFailedRequestChangesNothing() {
        consulHas(entry("a", 81, "passing"));
        importFrom("consul");
        consulHas(entry("b", 82, "passing"));
        responses.put(CATALOG, "{\"web\": [], \"db\": []}");
        responses.put("/v1/health/service/db", "500");
        assertThat(importFrom("consul").exitCode()).isEqualTo(3);

        source.stop(0);
        assertThat(importFrom("consul").err()).contains("cannot connect to " + url());
        assertThat(discover("web")).contains("a@10-0-0-1").doesNotContain("b@10-0-0-1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            consul | 404             | with status 404; check --from and the URL, which should look like http://HOST:8500
            consul | 302             | with status 302
            consul | <html>          | malformed JSON
            consul | ''              | an empty document
            consul | {"status":"UP"} | status: must be an array
            eureka | {"status":"UP"} | applications: missing
            eureka | endless         | more than 64 MiB
            """)
    void wrongSourceEndsEvenAFollower(String from, String response, String message) {
        responses.putAll(Map.of(CATALOG, response, APPS, response));

        Outcome outcome = importFrom(from, "--follow");

        assertThat(outcome.err()).contains(message);
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(requests).hasSize(1);
    }

    @Test
    void credentialsAreSentAndNeverShown(@TempDir Path folder) throws IOException {
        responses.putAll(Map.of(CATALOG, "403", APPS, "401"));
        String file = Files.writeString(folder.resolve("token"), "s3cret\r\n").toString();
        String withPassword = url().replace("//", "//me:s3cret@") + "/eureka/";

        List<Outcome> outcomes = List.of(
                importFrom("consul", "--credentials-file", file, "-vv"),
                new TestingRun().with("TAGBAHN_IMPORT_CREDENTIALS", "me:s3cret").run(arguments("eureka", "-v")),
                TestingRun.at(node, "import", "--from", "eureka", withPassword, "-v"),
                new TestingRun().with("TAGBAHN_IMPORT_CREDENTIALS", "s3cret\nx").run(arguments("consul", "-v")),
                importFrom("eureka", "--credentials-file", file, "-v"),
                TestingRun.at(node, "import", "--from", "consul", url() + "?token=s3cret", "-v"),
                TestingRun.at(node, "import", "--from", "eureka", withPassword + " x", "-v"));

        assertThat(requests).containsExactly("s3cret null", "null Basic bWU6czNjcmV0", "null Basic bWU6czNjcmV0");
        assertThat(outcomes).allSatisfy(outcome -> {
            assertThat(outcome.exitCode()).isEqualTo(2);
            assertThat(outcome.err()).doesNotContain("s3cret", "bWU6czNjcmV0");
        });
        eurekaHas("one UP");
        TestingRun.at(node, "import", "--from", "eureka", withPassword);
        assertThat(TestingRun.at(node, "export").out())
                .contains(url() + "/eureka")
                .doesNotContain("s3cret");
    }

    @Test
    @Tag("slow")
    void httpsSourceNeedsItsCertificateAuthority(@TempDir Path folder) throws Exception {
        TestingCertificates files = new TestingCertificates(folder);
        files.issue("source", "ip:127.0.0.1");
        TlsIdentity identity = TlsIdentity.readValid(files.certificate(), files.key(), Instant.now(), "");
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(identity.keyManagers(), null, null);
        HttpsServer secure = HttpsServer.create();
        secure.setHttpsConfigurator(new HttpsConfigurator(context));
        source.stop(0);
        serve(secure);
        eurekaHas("one UP");

        assertThat(importFrom("eureka").err()).contains("TLS with https://", "--source-ca FILE");
        assertThat(importFrom("eureka", "--source-ca", files.authority().toString())
                        .out())
                .isEqualTo("created shop/one\n");
    }

    /** This happens when the source's host name is pointed at Tagbahn while an import still follows it. */
    @ParameterizedTest
    @CsvSource({"consul", "eureka"})
    void registryIsNotImportedIntoItself(String from) {
        consulHas(entry("a", 81, "passing"));
        eurekaHas("one UP");
        importFrom(from, "--name", "old");
        String[] itself = {"import", "--from", from, "http://127.0.0.1:" + node.httpPort(), "--name", "old", "--dry-run"
        };

        eventually(() -> TestingRun.at(node, itself).err().contains("its URL leads to this registry"));
    }
}
