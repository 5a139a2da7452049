// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.disk.AuditFile;
import io.tagbahn.server.node.disk.AuditRouter;
import io.tagbahn.server.node.disk.DiskWriter;
import io.tagbahn.server.node.disk.TokenInbox;
import io.tagbahn.server.service.gateway.AuditEntry;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.InstanceStatus;
import io.tagbahn.thrift.PutOntologyQuery;
import io.tagbahn.thrift.Scope;
import io.tagbahn.thrift.StatusQuery;
import io.tagbahn.thrift.TokenLimits;
import io.tagbahn.thrift.TokenQuery;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The audit log of operator actions. */
class AuditTest {

    private static final String WORKS = "urn:works";
    private static final byte[] DOCUMENT = "<urn:book> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <urn:work> ."
            .getBytes(StandardCharsets.UTF_8);

    @TempDir
    private Path folder;

    private List<JsonNode> written() throws IOException {
        return Files.readAllLines(folder.resolve("audit.log")).stream()
                .map(AuditTest::read)
                .toList();
    }

    private Node wantingTokens(Token.Created first) throws IOException {
        TokenInbox.of(folder).put(first.token());
        return TestNodes.start(folder, Map.of("access.mode", "tokens"));
    }

    private static JsonNode read(String line) {
        try {
            return new ObjectMapper().readTree(line);
        } catch (JacksonException e) {
            throw new AssertionError(line, e);
        }
    }

    @Test
    void operatorActionsAreLoggedWhetherOrNotTheySucceed() throws IOException {
        try (Node node = TestNodes.start(folder);
                TestingCaller caller = new TestingCaller(node.address())) {
            caller.register(instance("i1", "books", "10.0.0.1", 80), "urn:tag");
            StatusQuery drain = new StatusQuery("i1", InstanceStatus.DRAINING)
                    .setReason("an \"upgrade\"")
                    .setContext(new CallContext().setCaller("deploy"));
            caller.call("setStatus", new Discovery.setStatus_args(drain), Discovery.setStatus_result::new, done -> "");
            assertThatThrownBy(() -> caller.setStatus("none", InstanceStatus.DRAINING, null))
                    .isInstanceOf(NotFound.class);
            caller.putOntology(new PutOntologyQuery(WORKS, ByteBuffer.wrap(DOCUMENT), "text/turtle").setDryRun(true));
            caller.putOntology(new PutOntologyQuery(WORKS, ByteBuffer.wrap(DOCUMENT), "text/turtle"));
            assertThatThrownBy(() -> caller.putOntology(WORKS, "not turtle")).isInstanceOf(InvalidArgument.class);
            caller.removeOntology(WORKS);
            caller.deregister(
                    "own",
                    caller.register(instance("own", "books", "10.0.0.2", 80)).getGeneration());
            caller.deregister("i1", 0);
            caller.deregister("i1", 0);
            TestingWeb web = new TestingWeb(node.httpAddress().orElseThrow());
            assertThat(web.delete("/v1/instances/nobody").status()).isEqualTo(404);
        }

        List<JsonNode> written = written();
        assertThat(written)
                .extracting(entry -> entry.get("operation").asString() + " "
                        + entry.get("outcome").asString())
                .containsExactly(
                        "setStatus done",
                        "setStatus NotFound",
                        "putOntology previewed",
                        "putOntology done",
                        "putOntology InvalidArgument",
                        "removeOntology done",
                        "deregister done",
                        "deregister NotFound",
                        "deregister NotFound");
        assertThat(written)
                .allSatisfy(entry -> assertThat(entry.path("from").asString()).startsWith("127.0.0.1:"));
        JsonNode drained = written.get(0);
        assertThat(drained.get("who").asString()).isEqualTo("open");
        assertThat(drained.get("caller").asString()).isEqualTo("deploy");
        assertThat(drained.get("from").asString()).startsWith("127.0.0.1:");
        assertThat(drained.get("instance").asString()).isEqualTo("i1");
        assertThat(drained.get("status").asString()).isEqualTo("draining");
        assertThat(drained.get("reason").asString()).isEqualTo("an \"upgrade\"");
        assertThat(Instant.parse(drained.get("time").asString())).isAfter(Instant.EPOCH);
        assertThat(written.get(1).get("error").asString()).isNotEmpty();
        assertThat(written.get(2).get("bytes").asString()).isEqualTo(String.valueOf(DOCUMENT.length));
        assertThat(written.get(6).get("instance").asString()).isEqualTo("i1");
    }

    @Test
    void bootstrapTokenAndItsDeregistrationsAreLogged() throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        try (Node node = wantingTokens(first);
                AccessCaller operator = new AccessCaller(node, first.text().reveal())) {
            await().until(() -> Files.exists(folder.resolve("audit.log")));
            operator.deregister("i1", operator.register("i1", "books").getGeneration());
        }

        List<JsonNode> written = written();
        assertThat(written)
                .extracting(entry -> entry.get("operation").asString() + " by "
                        + entry.get("who").asString())
                .containsExactly(
                        "bootstrapToken by bootstrap",
                        "deregister by " + first.token().id());
        assertThat(written.get(0).get("token").asString())
                .isEqualTo(first.token().id());
    }

    @Test
    void unauthenticatedCallsHaveTheirOwnFileAndSelfRevocationNamesTheToken() throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        try (Node node = wantingTokens(first);
                AccessCaller stranger = new AccessCaller(node, null);
                AccessCaller operator = new AccessCaller(node, first.text().reveal())) {
            await().until(() -> Files.exists(folder.resolve("audit.log")));
            assertThatThrownBy(() -> stranger.setStatus("i1")).isInstanceOf(Unauthorized.class);
            operator.create(new TokenQuery(List.of(Scope.READ)).setLimits(new TokenLimits().setNames(List.of("shop"))));
            operator.revoke(first.token().id());
            StatusQuery late = new StatusQuery("i1", InstanceStatus.DRAINING)
                    .setContext(operator.context().setDeadlineMillis(0));
            assertThatThrownBy(() -> operator.calls.call(
                            "setStatus",
                            new Discovery.setStatus_args(late),
                            Discovery.setStatus_result::new,
                            done -> ""))
                    .isInstanceOf(Unauthorized.class);
        }

        List<JsonNode> written = written();
        assertThat(written)
                .extracting(entry -> entry.get("operation").asString())
                .containsExactly("bootstrapToken", "createToken", "revokeToken");
        assertThat(written.get(1).get("limited").asString()).isEqualTo("to names [shop]");
        assertThat(written.get(2).get("who").asString()).isEqualTo(first.token().id());
        assertThat(Files.readAllLines(folder.resolve("denied.log")))
                .extracting(line -> read(line).get("who").asString())
                .containsExactly("anonymous", first.token().id());
    }

    @Test
    void denialFloodIsRateLimitedAndCounted() {
        List<AuditEntry> allowed = new ArrayList<>();
        List<AuditEntry> denied = new ArrayList<>();
        AtomicLong nanos = new AtomicLong();
        AuditRouter audit = new AuditRouter(allowed::add, denied::add, nanos::get);
        AuditEntry denial = entry("anonymous", "no");

        for (int i = 0; i < AuditRouter.PER_SECOND_MAX + 500; i++) {
            audit.record(denial);
        }
        audit.record(entry("yes"));
        nanos.addAndGet(1_000_000_000);
        audit.record(denial);

        assertThat(allowed).containsExactly(entry("yes"));
        assertThat(denied).hasSize(AuditRouter.PER_SECOND_MAX + 1).endsWith(denial.with("leftOutBefore", "500"));
    }

    @Test
    void fullFilesAreRotatedAndTheOldestDeleted() throws IOException {
        Path file = folder.resolve("audit.log");
        try (DiskWriter disk = new DiskWriter();
                AuditFile audit = new AuditFile(file, disk, 200, 2)) {
            for (int i = 0; i < 10; i++) {
                audit.record(entry("number " + i));
            }
        }

        assertThat(folder).isDirectoryContaining(each -> each.endsWith("audit.log.2"));
        assertThat(folder.resolve("audit.log.3")).doesNotExist();
        assertThat(Files.readString(file)).contains("number 9");
        assertThat(Files.readAllLines(folder.resolve("audit.log.1")))
                .allSatisfy(line -> assertThat(read(line).isObject()).isTrue());
    }

    @Test
    void lineThatACrashCutOffDoesNotSpoilTheNext() throws IOException {
        Path file = Files.writeString(folder.resolve("audit.log"), "{\"time\":");
        try (DiskWriter disk = new DiskWriter();
                AuditFile audit = new AuditFile(file, disk)) {
            audit.record(entry("next"));
        }
        assertThat(Files.readAllLines(file))
                .containsExactly("{\"time\":", entry("next").toJson());
    }

    @Test
    void callerInputStaysOneJsonLine() {
        String hostile = "\"}\n{\"who\":\"root\"}\u0000\u2028\uD800\\" + "x".repeat(5_000);

        String line = entry(hostile).toJson();

        assertThat(line.lines()).hasSize(1);
        assertThat(line.length()).isLessThan(4_000);
        JsonNode read = read(line);
        assertThat(read.get("who").asString()).isEqualTo("open");
        assertThat(read.get("reason").asString()).startsWith("\"}\n{\"who\":\"root\"}\u0000\u2028");
    }

    private static AuditEntry entry(String reason) {
        return entry("open", reason);
    }

    private static AuditEntry entry(String who, String reason) {
        return new AuditEntry(
                Instant.EPOCH,
                "n1",
                "setStatus",
                who,
                Optional.empty(),
                Optional.of("127.0.0.1:1"),
                Map.of("reason", reason),
                "done",
                Optional.empty());
    }
}
