// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.ImportMetadata;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.disk.TokenInbox;
import io.tagbahn.server.protocol.RestoredLeases;
import io.tagbahn.testsupport.FreePorts;
import io.tagbahn.thrift.LeaseRef;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What a single node serves after a restart, with a real disk. */
@Tag("extended")
class CheckpointTest {

    private static final Map<String, String> BRIEF_RECOVERY = Map.of("lease.default", "1s");

    /** A lease that lapses only when a test calls {@link #letLeaseLapse}. */
    private static final long LAPSING_LEASE_MILLIS = PATIENCE.toMillis();

    @TempDir
    private Path folder;

    private Node node;
    private TestingWeb web;

    /** How far the node's wall clock is ahead. */
    private volatile Duration skew = Duration.ZERO;

    private final AtomicLong skippedNanos = new AtomicLong();

    private void start(Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(TestingConsul.SETTINGS);
        settings.put("node.drain", "0s");
        settings.putAll(more);
        node = TestNodes.start(
                folder,
                settings,
                () -> System.nanoTime() + skippedNanos.get(),
                () -> Instant.now().plus(skew));
        web = new TestingWeb(node.httpAddress().orElseThrow());
    }

    @BeforeEach
    void start() {
        start(Map.of());
    }

    @AfterEach
    void stop() {
        node.kill();
    }

    private Path file() {
        return folder.resolve("lease-checkpoint");
    }

    private long register(String id) {
        return register(id, "", 3_600_000);
    }

    private long register(String id, String query, long leaseMillis) {
        TestingWeb.Answer answer = web.put(
                "/v1/instances/" + id + query,
                "{'service': 'cards', 'host': '10.0.0.1', 'port': 80, 'leaseMillis': " + leaseMillis + "}");
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        return answer.json().path("generation").asLong();
    }

    private void letLeaseLapse() {
        skippedNanos.addAndGet(Duration.ofMillis(LAPSING_LEASE_MILLIS).toNanos());
    }

    private boolean renews(String id, long generation) {
        try (TestingCaller caller = new TestingCaller(node.address())) {
            return caller.heartbeat(new LeaseRef(id, generation)).getUnknown().isEmpty();
        }
    }

    private List<String> ids(String query) {
        return web.get("/v1/instances" + query).json().path("instances").findValuesAsString("id");
    }

    private String mark() {
        return web.get("/v1/instances").json().path("degradedReason").asString("NONE");
    }

    private void awaitSaved(String id) {
        await().until(() ->
                Files.readString(file(), StandardCharsets.ISO_8859_1).contains(id));
    }

    @Test
    void gracefulRestartKeepsLeasesOverridesAndDeregistrationsWithoutAMark() {
        assertThat(mark()).isEqualTo("NONE");
        assertThat(node.cluster().ownership().mayLackLeases()).isFalse();
        long kept = register("kept");
        register("drained");
        web.put("/v1/instances/drained/status", "{'status': 'draining'}");
        long gone = register("gone");
        web.delete("/v1/instances/gone");

        for (int restarts = 0; restarts < 2; restarts++) {
            node.close();
            start();

            assertThat(mark()).isEqualTo("NONE");
            assertThat(ids("")).containsExactlyInAnyOrder("kept", "drained");
            assertThat(web.get("/v1/instances/drained").json().path("status").asString())
                    .isEqualTo("DRAINING");
        }
        assertThat(renews("kept", kept)).isTrue();
        assertThat(web.put(
                                "/v1/instances/gone",
                                "{'service': 'cards', 'host': '10.0.0.1', 'port': 80, 'generation': " + gone + "}")
                        .status())
                .as("a late copy of the registration")
                .isEqualTo(409);
    }

    @Tag("slow")
    @Test
    void failedCheckStillHidesItsInstance() throws IOException {
        int closedPort = FreePorts.next();
        web.put(
                "/v1/instances/down",
                "{'service': 'db', 'host': '127.0.0.1', 'port': " + closedPort
                        + ", 'check': {'kind': 'TCP', 'intervalMillis': 500, 'down': 2}}");
        await().until(() ->
                web.get("/v1/instances/down").json().path("status").asString().equals("OUT_OF_SERVICE"));
        node.close();

        start();

        assertThat(web.get("/v1/instances/down").json().path("status").asString())
                .isEqualTo("OUT_OF_SERVICE");
    }

    @Tag("slow")
    @Test
    void afterACrashResultsAreMarkedUntilEveryRestoredLeaseIsRenewedOrHasExpired() {
        node.close();
        start(BRIEF_RECOVERY);
        // The node takes a jump of its clock for a pause, which does not count against a lease restored after a crash.
        register("silent", "", 4_000);
        long renewed = register("renewed");
        long late = register("late-heartbeat");
        awaitSaved("late-heartbeat");
        node.kill();

        start(BRIEF_RECOVERY);

        assertThat(renews("renewed", renewed)).isTrue();
        await().until(() -> mark().equals("EXPIRY_PAUSED") && !ids("").contains("silent"));
        assertThat(ids("")).containsExactlyInAnyOrder("renewed", "late-heartbeat");
        assertThat(renews("late-heartbeat", late)).isTrue();
        await().until(() -> mark().equals("NONE"));
    }

    @Tag("slow")
    @Test
    void renewedLeaseMakesADrainSafeAmongManyRestoredOnes() {
        IntStream.rangeClosed(0, RestoredLeases.IDS_MAX).forEach(i -> register("cards-" + i));
        long renewed = register("renewed");
        awaitSaved("renewed");
        node.kill();
        start();
        await().until(() -> web.get("/v1/services/cards/instances").status() == 200);
        String drain = "/v1/instances/cards-0/status?ifSafe=true&allowIncomplete=true";

        assertThat(web.put(drain, "{'status': 'draining'}").status()).isEqualTo(409);
        assertThat(renews("renewed", renewed)).isTrue();
        assertThat(web.put(drain, "{'status': 'draining'}").status()).isEqualTo(204);
    }

    @Test
    void consulServesACheckpointAfterACrashAndKnowsItsLeader() {
        register("cards-1");
        awaitSaved("cards-1");
        node.kill();

        start();

        TestingConsul consul = TestingConsul.of(node);
        await().until(() -> consul.get("health/service/cards").status() == 200);
        assertThat(consul.ids("cards")).containsExactly("cards-1");
        assertThat(consul.get("health/service/cards").header("x-consul-knownleader"))
                .isEqualTo("true");
        assertThat(mark()).isEqualTo("INCOMPLETE");
    }

    @Tag("slow")
    @Test
    void queryWithAnExclusionIsAnsweredAfterACrash() {
        register("stable");
        web.put("/v1/instances/preview", "{'service': 'cards', 'host': '10.0.0.2', 'port': 80, 'tags': ['canary']}");
        awaitSaved("canary");
        node.kill();

        start();

        JsonNode result = web.get("/v1/query?all=cards&not=canary").json();
        assertThat(result.findValuesAsString("id")).as(result.toString()).containsExactly("stable");
        assertThat(result.path("degradedReason").asString()).isEqualTo("INCOMPLETE");
    }

    @Test
    void gracefulRestartDoesNotEndTheMarkOfACrash() {
        node.kill();
        start();
        register("cards-1");
        node.close();

        start();

        assertThat(ids("")).containsExactly("cards-1");
        assertThat(mark()).isEqualTo("INCOMPLETE");
    }

    @Tag("slow")
    @Test
    void gracefulRestartAfterARecoveryMarksOnlyTheUnconfirmedLease() {
        web.put("/v1/namespaces/prod", "{}");
        long generation = register("unconfirmed");
        awaitSaved("unconfirmed");
        node.kill();
        start(BRIEF_RECOVERY);
        register("confirmed", "?ns=prod", 3_600_000);
        await().until(() -> mark().equals("EXPIRY_PAUSED"));

        for (int restarts = 0; restarts < 2; restarts++) {
            node.close();
            start();
            assertThat(ids("?ns=prod")).containsExactly("confirmed");
            assertThat(web.get("/v1/instances?ns=prod")
                            .json()
                            .path("degradedReason")
                            .asString("NONE"))
                    .isEqualTo("NONE");
            assertThat(mark()).isEqualTo("EXPIRY_PAUSED");
        }

        assertThat(renews("unconfirmed", generation)).isTrue();
        await().until(() -> mark().equals("NONE"));
    }

    @Tag("slow")
    @Test
    void crashAfterAGracefulRestartIsMarkedEvenIfNothingCouldBeWritten() throws IOException {
        register("cards-1");
        node.close();
        Path obstacle = Files.createDirectory(folder.resolve("lease-checkpoint.new"));
        start();
        assertThat(web.delete("/v1/instances/cards-1").status()).isEqualTo(204);
        await().until(() ->
                web.get("/metrics").response().body().contains("tagbahn_disk_unsaved_files{content=\"checkpoint\"} 1"));
        assertThat(web.put("/v1/instances/db", "{'service': 'db', 'host': '10.0.0.2', 'port': 1, 'persistent': true}")
                        .status())
                .isEqualTo(200);
        node.close();
        Files.delete(obstacle);

        start();

        assertThat(ids("")).containsExactlyInAnyOrder("cards-1", "db");
        assertThat(mark()).isEqualTo("INCOMPLETE");
    }

    @Tag("slow")
    @Test
    void heartbeatsWriteNothingButKeepTheCheckpointCurrent() throws IOException {
        Map<String, String> settings = Map.of("lease.tombstone", "6s");
        node.close();
        start(settings);
        long generation = register("cards-1");
        awaitSaved("cards-1");

        skew = Duration.ofHours(1);
        long touchedAfter = System.currentTimeMillis() + Duration.ofMinutes(59).toMillis();
        await().until(() -> Files.getLastModifiedTime(file()).toMillis() > touchedAfter);
        byte[] saved = Files.readAllBytes(file());
        FileTime touched = Files.getLastModifiedTime(file());
        await().until(() -> renews("cards-1", generation)
                && !Files.getLastModifiedTime(file()).equals(touched));
        assertThat(file()).hasBinaryContent(saved);
        node.kill();
        start();

        assertThat(ids("")).containsExactly("cards-1");
    }

    @Test
    void checkpointOlderThanTheTombstonesIsNotUsed() {
        register("cards-1");
        node.close();
        skew = Duration.ofMinutes(11);
        start();
        assertThat(ids("")).isEmpty();
        assertThat(mark()).isEqualTo("INCOMPLETE");

        register("cards-2");
        awaitSaved("cards-2");
        node.kill();
        skew = Duration.ofMinutes(22);
        start();

        assertThat(ids("")).isEmpty();
        assertThat(mark()).isEqualTo("INCOMPLETE");
    }

    @Test
    void oldCheckpointWithoutLeasesCausesNoMark() {
        node.close();
        skew = Duration.ofMinutes(11);
        start();

        assertThat(mark()).isEqualTo("NONE");
    }

    @Tag("slow")
    @Test
    void clientThatComesEarlyDoesNotEndTheStartupDelay() {
        register("late", "", LAPSING_LEASE_MILLIS);
        node.close();
        start(Map.of("lease.startup-delay", "1h", "lease.default", "1s"));
        register("early");
        letLeaseLapse();

        await().until(() -> mark().equals("EXPIRY_PAUSED") && leftMillis("late") == 0);
        await().during(Duration.ofSeconds(4)).until(() -> ids("").contains("late"));
    }

    @Test
    void lapsedLeaseSurvivesAnotherRestartDuringTheStartupDelay() {
        Map<String, String> delayed = Map.of("lease.startup-delay", "1h");
        register("late", "", LAPSING_LEASE_MILLIS);
        node.close();
        start(delayed);
        letLeaseLapse();
        await().until(() -> leftMillis("late") == 0);

        node.close();
        start(delayed);

        await().until(() -> mark().equals("EXPIRY_PAUSED") || ids("").isEmpty());
        assertThat(ids("")).containsExactly("late");
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anyReportFromAConsulServiceShowsThatClientsReachTheNode(boolean registersAgain) {
        String service =
                "{'Name': 'wallet', 'Address': '10.0.0.2', 'Port': 80, 'Check': {'TTL': '%s', 'Status': 'passing'}}";
        register("silent");
        TestingConsul.of(node).register(service.formatted("2s"));
        node.close();
        start(Map.of("lease.default", "10m"));
        TestingConsul consul = TestingConsul.of(node);

        if (registersAgain) {
            consul.register(service.formatted("1s"));
        } else {
            consul.put("agent/check/pass/service:wallet", "");
        }

        await().until(() -> consul.get("health/checks/wallet").response().body().contains("TTL expired"));
    }

    private long leftMillis(String id) {
        return web.get("/v1/instances/" + id).json().required("leaseLeftMillis").asLong();
    }

    @Test
    void gracefulRestartRenewsNoLease() {
        register("cards-1");
        for (int restarts = 0; restarts < 3; restarts++) {
            long beforeMillis = leftMillis("cards-1");

            skippedNanos.addAndGet(Duration.ofMillis(300).toNanos());
            node.close();
            start();

            assertThat(leftMillis("cards-1")).isLessThanOrEqualTo(beforeMillis - 300);
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restoredCopyIsUnconfirmedUntilItsImporterRenewsIt(boolean crash) {
        web.put("/v1/namespaces/spare", "{}");
        web.put("/v1/namespaces/prod", "{'fallback': ['default', 'spare']}");
        register("spare-1", "?ns=spare", 3_600_000);
        String copy = "{'service': 'cards', 'host': '10.0.0.2', 'port': 80, 'leaseMillis': 3600000, 'metadata': {'"
                + ImportMetadata.SOURCE + "': 'eu'}}";
        long generation = web.put("/v1/instances/copy-1", copy)
                .json()
                .required("generation")
                .asLong();
        awaitSaved("copy-1");
        if (crash) {
            node.kill();
        } else {
            node.close();
        }
        start();

        Supplier<List<String>> found =
                () -> web.get("/v1/query?all=cards&ns=prod").json().findValuesAsString("id");
        assertThat(found.get()).containsExactly("spare-1");

        assertThat(renews("copy-1", generation)).isTrue();
        await().until(() -> found.get().equals(List.of("copy-1")));
    }

    @Test
    void runWithoutACheckpointInvalidatesTheOldOne() {
        register("cards-1");
        node.close();
        start(Map.of("lease.checkpoint", "false"));
        assertThat(ids("")).isEmpty();
        assertThat(node.cluster().ownership().mayLackLeases()).isTrue();
        register("cards-2");
        node.close();
        assertThat(file()).doesNotExist();

        start();

        assertThat(ids("")).isEmpty();
    }

    @Tag("slow")
    @Test
    void removedCheckpointIsWrittenAgain() throws IOException {
        register("cards-1");
        awaitSaved("cards-1");

        Files.delete(file());

        await().until(() -> Files.exists(file()));
        node.close();
        start();
        assertThat(ids("")).containsExactly("cards-1");
        assertThat(mark()).isEqualTo("NONE");
    }

    @Test
    void outdatedCheckpointBringsNothingIntoALaterNamespaceOfTheSameName() throws IOException {
        for (String namespace : List.of("kept", "deleted", "recreated")) {
            web.put("/v1/namespaces/" + namespace, "{}");
            register("cards-1", "?ns=" + namespace, 3_600_000);
        }
        node.close();
        start();
        byte[] outdated = Files.readAllBytes(file());
        assertThat(web.delete("/v1/namespaces/deleted?force=true").status()).isEqualTo(204);
        assertThat(web.delete("/v1/namespaces/recreated?force=true").status()).isEqualTo(204);
        web.put("/v1/namespaces/recreated", "{}");
        node.kill();
        Files.write(file(), outdated);

        start();

        assertThat(ids("?ns=kept")).containsExactly("cards-1");
        assertThat(ids("?ns=recreated")).isEmpty();
        assertThat(node.cluster().context().local().instanceCount()).isEqualTo(1);
    }

    @Test
    void checkpointThatExceedsALoweredLimitIsMarked() {
        List.of("a", "b", "c").forEach(this::register);
        node.close();

        start(Map.of("limits.instances", "2"));

        assertThat(ids("")).hasSize(2);
        assertThat(mark()).isEqualTo("INCOMPLETE");
    }

    @Tag("slow")
    @Test
    void registrationThatMayLackItsLastPartsMustBeSentAgain() {
        long generation;
        try (TestingCaller caller = new TestingCaller(node.address())) {
            String[] tags = IntStream.range(0, 10_000).mapToObj(i -> "tag-" + i).toArray(String[]::new);
            generation = caller.register(instance("many-tags", "cards", "10.0.0.1", 80), tags)
                    .getGeneration();
        }
        awaitSaved("tag-9999");
        node.kill();

        start();

        assertThat(ids("")).containsExactly("many-tags");
        assertThat(renews("many-tags", generation)).isFalse();
    }

    @Tag("slow")
    @Test
    void revokedTokenCannotRenewARestoredLease() throws IOException {
        node.close();
        Token.Created admin = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(folder).put(admin.token());
        String root = admin.text().reveal();
        Map<String, String> settings = Map.of("access.mode", "tokens", "lease.default", "1s");
        start(settings);
        await().until(() -> send("GET", "/v1/tokens", "", root).status() == 200);
        JsonNode created =
                send("POST", "/v1/tokens", "{'scopes': ['register']}", root).json();
        String token = created.path("token").asString();
        long generation = send(
                        "PUT",
                        "/v1/instances/cards-1",
                        "{'service': 'cards', 'host': '10.0.0.1', 'port': 80, 'leaseMillis': " + LAPSING_LEASE_MILLIS
                                + "}",
                        token)
                .json()
                .path("generation")
                .asLong();
        assertThat(send("DELETE", "/v1/tokens/" + created.findValue("id").asString(), "", root)
                        .status())
                .isLessThan(300);
        node.close();

        start(settings);

        assertThat(send("GET", "/v1/instances/cards-1", "", root).status()).isEqualTo(200);
        letLeaseLapse();
        await().until(() -> {
            String heartbeat = "{'leases': [{'instanceId': 'cards-1', 'generation': " + generation + "}]}";
            assertThat(send("POST", "/v1/heartbeats", heartbeat, token).status())
                    .isEqualTo(403);
            return send("GET", "/v1/instances/cards-1", "", root).status() == 404;
        });
    }

    private TestingWeb.Answer send(String method, String path, String body, String token) {
        return web.send(web.request(path)
                .header("tagbahn-token", token)
                .header("content-type", "application/json")
                .method(method, TestingWeb.body(body)));
    }
}
