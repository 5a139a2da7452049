// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.AccessCaller.everything;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.HeartbeatQuery;
import io.tagbahn.thrift.LeaseRef;
import io.tagbahn.thrift.NewToken;
import io.tagbahn.thrift.NodeStatus;
import io.tagbahn.thrift.Registry;
import io.tagbahn.thrift.Scope;
import io.tagbahn.thrift.ServiceNamesQuery;
import io.tagbahn.thrift.TokenInfo;
import io.tagbahn.thrift.TokenLimits;
import io.tagbahn.thrift.TokenQuery;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Token authorization on the Thrift port. */
@Tag("extended")
class AccessTest extends AccessFixture {

    // ------------------------------------------------------------ without a token

    @Test
    void everyMethodIsCoveredByTheseTests() {
        TreeSet<String> methods = new TreeSet<>();
        for (Method method : Discovery.Iface.class.getDeclaredMethods()) {
            methods.add(method.getName());
        }
        methods.remove("status");
        assertThat(everything().keySet()).containsExactlyInAnyOrderElementsOf(methods);
    }

    @Test
    void withoutATokenNothingIsReadAndNothingChanges() {
        Node node = node("a");
        AccessCaller operator = operator(node);
        operator.register("known", "svc", NS + "Book");
        operator.putOntology();
        List<String> before = operator.names();
        AccessCaller nobody = caller(node, null);
        AccessCaller liar = caller(node, "tgb_aaaaaaaaaa_" + "b".repeat(32));
        Map<String, Long> counted = node.counters().join();
        everything().forEach((method, call) -> {
            assertDenied(Unauthorized.Reason.NO_TOKEN, () -> call.accept(nobody));
            assertDenied(Unauthorized.Reason.BAD_TOKEN, () -> call.accept(liar));
        });
        assertThat(operator.names()).isEqualTo(before);
        assertThat(operator.discover("svc")).isEqualTo(1);
        assertThat(operator.list()).hasSize(1);
        operator.ontology("getOntology");
        NodeStatus withheld = nobody.status();
        assertThat(withheld.isReady()).isTrue();
        assertThat(withheld.getInstances()).isEqualTo(-1);
        assertThat(withheld.getTags()).isEqualTo(-1);
        assertThat(withheld.getOntologyVersion()).isEmpty();
        assertThat(operator.status().getInstances()).isEqualTo(1);
        Map<String, Long> after = node.counters().join();
        assertThat(grown("access.denied-no-token", counted, after))
                .isEqualTo(everything().size());
        assertThat(grown("access.denied-bad-token", counted, after))
                .isEqualTo(everything().size());
    }

    @Test
    void hugeTokenIsRefusedLikeAnyOther() {
        Node node = node("a");
        assertThatThrownBy(() -> caller(node, "x".repeat(1_000_000)).names())
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContaining("context.token");
        assertDenied(
                Unauthorized.Reason.BAD_TOKEN,
                () -> caller(node, "x".repeat(4_096)).names());
        assertThat(caller(node, "x".repeat(5_000)).status().isReady()).isTrue();
    }

    @Test
    void anonymousReadsDoNotAllowWrites() {
        Node node = nodes().start("a", Map.of("access.mode", "tokens", "access.anonymous", "read"));
        AccessCaller nobody = caller(node, null);
        assertThat(nobody.names()).isEmpty();
        assertThat(nobody.status().getInstances()).isZero();
        assertDenied(Unauthorized.Reason.NO_TOKEN, () -> nobody.register("a", "svc"));
    }

    @Test
    void loopbackNodeNeedsNoTokenByDefault() {
        Node node = nodes().start("a", Map.of());
        AccessCaller nobody = caller(node, null);
        nobody.register("a", "svc");
        assertThat(caller(node, "whatever").discover("svc")).isEqualTo(1);
    }

    @Test
    void nonLoopbackThriftRequiresExplicitConfiguration() {
        Map<String, String> settings = Map.of(
                "node.listen", "0.0.0.0:0",
                "node.advertise", "127.0.0.1:1",
                "http.listen", "off");
        assertThatThrownBy(() -> TestNodes.start(folder.resolve("x"), settings))
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining("tls.cert")
                .hasMessageContaining("access.mode=open")
                .hasMessageContaining("access.plain=true");
        Map<String, String> tokens = new LinkedHashMap<>(settings);
        tokens.put("access.mode", "tokens");
        assertThatThrownBy(() -> TestNodes.start(folder.resolve("x"), tokens))
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining("tls.cert");
        assertThat(folder.resolve("x")).doesNotExist();
    }

    @Test
    void nonLoopbackHttpRequiresExplicitConfiguration() {
        Map<String, String> settings = Map.of("http.listen", "0.0.0.0:0");
        assertThatThrownBy(() -> TestNodes.start(folder.resolve("x"), settings))
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining("http.listen")
                .hasMessageContaining("tls.cert");
    }

    // ------------------------------------------------------------ scopes and limits

    @Test
    void scopesAreKeptApart() {
        Node node = node("a");
        AccessCaller operator = operator(node);
        operator.register("known", "svc");
        Map<Scope, List<String>> allowed = Map.of(
                Scope.READ,
                List.of(
                        "discover",
                        "tagDiscover",
                        "listServices",
                        "listInstances",
                        "listOverrides",
                        "findWithdrawn",
                        "listCallers",
                        "reportSelection",
                        "listPersistent",
                        "serviceNames",
                        "semanticDiscover",
                        "query",
                        "explain",
                        "select",
                        "catalog",
                        "watch",
                        "getOntology",
                        "concepts",
                        "listOntologies"),
                Scope.REGISTER,
                List.of("advertise", "heartbeat", "deregister", "toTags"),
                Scope.OPERATE,
                List.of(
                        "setStatus",
                        "setWeight",
                        "listOverrides",
                        "changeInstances",
                        "deregister",
                        "createToken",
                        "listTokens",
                        "revokeToken"),
                Scope.ONTOLOGY,
                List.of("putOntology", "changeOntology", "removeOntology", "getOntology", "listOntologies"));
        allowed.forEach((scope, methods) -> {
            AccessCaller caller = caller(node, operator.create(scope).getToken());
            everything().forEach((method, call) -> {
                boolean may = methods.contains(method)
                        || List.of("members", "owners", "listNamespaces").contains(method);
                Throwable failure = catchThrowable(() -> call.accept(caller));
                boolean denied = failure instanceof Unauthorized;
                // An operate token cannot grant the read scope, which it lacks.
                boolean handsOn = method.equals("createToken") && scope == Scope.OPERATE;
                assertThat(denied).as("%s with %s: %s", method, scope, failure).isEqualTo(!may || handsOn);
            });
        });
    }

    @Test
    void tokenCannotGrantMoreThanItHas() {
        Node node = node("a");
        AccessCaller operator = operator(node);
        AccessCaller half =
                caller(node, operator.create(Scope.OPERATE, Scope.READ).getToken());
        assertThat(half.create(Scope.READ).getInfo().getCreatedBy())
                .isEqualTo(operator.list().stream()
                        .filter(info -> info.getScopesSize() == 2)
                        .map(TokenInfo::getId)
                        .findFirst()
                        .orElseThrow());
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, () -> half.create(Scope.ONTOLOGY));
        AccessCaller limited = caller(
                node,
                operator.create(new TokenQuery(List.of(Scope.OPERATE))
                                .setLimits(new TokenLimits().setNames(List.of("x"))))
                        .getToken());
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, () -> limited.create(Scope.OPERATE));
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, limited::list);
    }

    @Test
    void peerPortDoesNotBypassTokensOnLoopback() {
        Node alone = nodes().start("a", Map.of("access.mode", "tokens"));
        assertThatThrownBy(() -> node("b", alone.advertised().toString()))
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining("cluster.keys-dir");
        assertThatThrownBy(() -> nodes().start("c", Map.of("access.mode", "tokens", "cluster.seeds", "127.0.0.1:2")))
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining("cluster.plain");
    }

    // ------------------------------------------------------------ token lifecycle

    @Test
    void expiredAndRevokedTokensAreRejected() {
        Node node = node("a");
        AccessCaller operator = operator(node);
        AccessCaller brief = caller(
                node,
                operator.create(new TokenQuery(List.of(Scope.READ)).setTtlMillis(1_000))
                        .getToken());
        await().until(() -> !holds(brief));
        NewToken made = operator.create(Scope.READ);
        AccessCaller reader = caller(node, made.getToken());
        reader.names();
        assertThat(operator.revoke(made.getInfo().getId())).isEmpty();
        assertDenied(Unauthorized.Reason.BAD_TOKEN, reader::names);
        assertThat(operator.list())
                .filteredOn(info -> info.getId().equals(made.getInfo().getId()))
                .allMatch(TokenInfo::isSetRevokedMillis);
    }

    @Test
    void revocationEndsALongPollWithARejection() {
        Node node = node("a");
        AccessCaller operator = operator(node);
        NewToken made = operator.create(Scope.READ);
        AccessCaller reader = caller(node, made.getToken());
        String seen = reader.watch(null, 0, "svc");
        CompletableFuture<Throwable> waiting =
                CompletableFuture.supplyAsync(() -> catchThrowable(() -> reader.watch(seen, 20_000, "svc")));
        operator.revoke(made.getInfo().getId());
        operator.register("a", "svc");
        assertThat(waiting).succeedsWithin(Duration.ofSeconds(20)).isInstanceOf(Unauthorized.class);
    }

    @Tag("slow")
    @Test
    void tokensAreValidOnAllNodesAndSurviveRestarts() {
        Node a = node("a");
        AccessCaller operator = operator(a);
        Node b = node("b", nodes().address("a"));
        await().until(() -> b.status().ready() && a.status().ready());
        NewToken made = operator.create(Scope.READ, Scope.REGISTER);
        assertThat(made.getWarnings()).isEmpty();
        assertThat(caller(b, made.getToken()).names()).isEmpty();
        assertCursorNamesNothingHidden(operator, b);
        NewToken kept = operator.create(Scope.READ);
        // Only "b" has accepted the first token.
        await().until(() -> listed(operator, made).isSetLastUsedMillis()
                && listed(operator, kept).isSetUsageKnownSinceMillis());
        assertThat(listed(operator, kept).isSetLastUsedMillis()).isFalse();
        nodes().kill("b");
        assertThat(listed(operator, kept).isSetUsageKnownSinceMillis())
                .as("known without b")
                .isFalse();
        // After its restart, "b" learns the changes it missed and still has its earlier tokens.
        operator.revoke(made.getInfo().getId());
        Node again = node("b", nodes().address("a"));
        await().until(() -> again.status().ready());
        await().until(() -> !holds(caller(again, made.getToken())));
        assertThat(holds(caller(again, kept.getToken()))).isTrue();
        await().until(() -> listed(operator, made).getUsageKnownSinceMillis()
                > kept.getInfo().getCreatedMillis());
        // A bootstrap token given to "b" is valid at "a".
        AccessCaller late = caller(a, bootstrap("b"));
        await().until(() -> holds(late));
    }

    private static TokenInfo listed(AccessCaller operator, NewToken token) {
        return operator.list().stream()
                .filter(info -> info.getId().equals(token.getInfo().getId()))
                .findFirst()
                .orElseThrow();
    }

    private void assertCursorNamesNothingHidden(AccessCaller operator, Node node) {
        operator.register("i", "hidden", "m1", "m2-hidden", "m3");
        TokenQuery token =
                new TokenQuery(List.of(Scope.READ)).setLimits(new TokenLimits().setNames(List.of("m1", "m3")));
        AccessCaller limited = caller(node, operator.create(token).getToken());
        await().until(() -> limited.names().equals(List.of("m1", "m3")));
        String cursor = limited.calls.call(
                "serviceNames",
                new Discovery.serviceNames_args(
                        new ServiceNamesQuery().setLimit(1).setContext(limited.context())),
                Discovery.serviceNames_result::new,
                result -> result.getSuccess().getNextCursor());
        assertThat(Base64.getUrlDecoder().decode(cursor.substring("1.".length())))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("m1");
    }

    @Test
    void noFileContainsATokenSecret() throws IOException {
        Node node = node("a");
        String first = bootstrap("a");
        AccessCaller operator = caller(node, first);
        await().until(() -> holds(operator));
        NewToken made = operator.create(Scope.READ);
        node.close(); // a running node replaces files while they are listed
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .as(file.toString())
                        .doesNotContain(first.substring(15), made.getToken().substring(15));
            }
        }
        assertThat(folder.resolve("a").resolve("access").resolve("inbox")).isEmptyDirectory();
    }

    @Test
    void missingFieldErrorDoesNotEchoTheToken() {
        Node node = node("a");
        AccessCaller caller = caller(node, "tgb_aaaaaaaaaa_" + "b".repeat(32));
        // A query for another method, so that the instance field is missing.
        HeartbeatQuery other = new HeartbeatQuery(List.of(new LeaseRef("x", 1))).setContext(caller.context());
        assertThatThrownBy(() -> caller.calls.call(
                        "register",
                        new Discovery.heartbeat_args(other),
                        Registry.register_result::new,
                        Registry.register_result::getSuccess))
                .hasMessageContaining("instance")
                .hasMessageNotContaining("bbbbbbbb");
    }

    private static long grown(String counter, Map<String, Long> before, Map<String, Long> after) {
        return after.getOrDefault(counter, 0L) - before.getOrDefault(counter, 0L);
    }
}
