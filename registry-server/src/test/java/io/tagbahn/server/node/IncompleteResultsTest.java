// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.disk.TokenInbox;
import io.tagbahn.thrift.HeartbeatQuery;
import io.tagbahn.thrift.LeaseRef;
import io.tagbahn.thrift.Scope;
import io.tagbahn.thrift.TokenLimits;
import io.tagbahn.thrift.TokenQuery;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A node that cannot get all the data. */
class IncompleteResultsTest {

    private static final TokenQuery BLOG_ONLY =
            new TokenQuery(List.of(Scope.REGISTER)).setLimits(new TokenLimits().setNames(List.of("blog")));

    static String nameOwnedBy(TestingCaller caller, String node) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "s" + i)
                .filter(name -> caller.owners(name).equals(List.of(node)))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void partialResultIsMarkedAndAnEmptyOneIsAnErrorThatNamesTheCause(@TempDir Path folder) {
        try (TestingCluster cluster = new TestingCluster(folder, 1, Map.of())) {
            cluster.startAndSettle("n1", "n2");
            TestingCaller caller = cluster.at("n1");
            TestingWeb web = new TestingWeb(cluster.node("n1").httpAddress().orElseThrow());
            String near = nameOwnedBy(caller, "n1");
            String far = nameOwnedBy(caller, "n2");
            caller.register(instance("i1", near, "10.0.0.1", 80));
            cluster.silence("n2");

            String both = "?tag=" + near + "&tag=" + far;
            assertThat(web.get("/v1/lookups" + both)
                            .json()
                            .path("degradedReason")
                            .asString())
                    .isEqualTo("INCOMPLETE");
            assertThat(web.get("/v1/sd" + both).problem()).isEqualTo("not-ready");
            TestingWeb.Answer unknown = web.get("/v1/services/" + far + "/instances");
            assertThat(unknown.problem()).isEqualTo("not-ready");
            assertThat(unknown.response().body()).contains("did not respond");

            // Both nodes have every record, so only the inference lookup lacks data.
            assertThat(sparqlDegradedReason(web, "?i tb:host ?host")).isEmpty();
            assertThat(sparqlDegradedReason(web, "?tag tb:satisfies 'http://example.org/Work'"))
                    .isEqualTo("INCOMPLETE");
        }
    }

    private static String sparqlDegradedReason(TestingWeb web, String pattern) {
        TestingWeb.Answer answer = web.get("/v1/sparql?query="
                + TestingWeb.encoded("PREFIX tb: <https://tagbahn.io/ns#> ASK { " + pattern + " }"));
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        return answer.header("tagbahn-degraded-reason");
    }

    @Tag("slow")
    @Test
    void lossOfAllHomesMarksListingsAndSparesTheOtherLeasesOfABatch(@TempDir Path folder) throws IOException {
        Token.Created root = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        Map<String, String> settings = Map.of("access.mode", "tokens", "cluster.plain", "true", "lease.default", "5m");
        try (TestingCluster cluster = new TestingCluster(folder, 3, settings)) {
            cluster.startAndSettle("n1", "n2", "n3", "n4");
            Node node = cluster.node("n1");
            TokenInbox.of(folder.resolve("n1")).put(root.token());
            TestingWeb web = new TestingWeb(node.httpAddress().orElseThrow());
            Function<String, TestingWeb.Answer> get = path -> web.send(
                    web.request(path).header("tagbahn-token", root.text().reveal()));
            TestingCluster.eventually(() -> get.apply("/v1/instances").status() == 200);
            try (AccessCaller operator = new AccessCaller(node, root.text().reveal());
                    AccessCaller blog =
                            new AccessCaller(node, operator.create(BLOG_ONLY).getToken())) {
                List<String> near = ids(node, homes -> homes.contains("n1"));
                String far = ids(node, homes -> !homes.contains("n1")).get(0);
                List<LeaseRef> batch = Stream.of(far, near.get(0))
                        .map(id -> new LeaseRef(id, blog.register(id, "blog").getGeneration()))
                        .toList();
                blog.register(near.get(1), "blog");
                List.of("n2", "n3", "n4").forEach(cluster::silence);

                assertThatThrownBy(() -> blog.calls.heartbeat(new HeartbeatQuery(batch).setContext(blog.context())))
                        .isInstanceOf(NotReady.class);

                JsonNode silent = get.apply("/v1/instances").json();
                assertThat(silent.path("degradedReason").asString()).isEqualTo("INCOMPLETE");
                assertThat(leaseLeftMillis(silent, near.get(0))).isGreaterThan(leaseLeftMillis(silent, near.get(1)));
            }

            List.of("n2", "n3", "n4").forEach(cluster::forget);
            TestingCluster.eventually(() -> node.cluster().view().isAlone());
            assertThat(get.apply("/v1/instances").json().path("degradedReason").asString())
                    .isEqualTo("INCOMPLETE");
            assertThat(get.apply("/v1/services/absent/instances").problem()).isEqualTo("not-ready");
        }
    }

    private static List<String> ids(Node node, Predicate<Collection<String>> homes) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "i" + i)
                .filter(id -> homes.test(node.cluster().view().homes(new InstanceId(id))))
                .toList();
    }

    private static long leaseLeftMillis(JsonNode listing, String id) {
        return listing.findParents("leaseLeftMillis").stream()
                .filter(registration -> registration.findValuesAsString("id").contains(id))
                .findFirst()
                .orElseThrow()
                .path("leaseLeftMillis")
                .asLong();
    }
}
