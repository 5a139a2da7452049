// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.testsupport.BlockingRecorder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

/** The threads that this package's Javadoc forbids to block do not, while a cluster forms, serves and shrinks. */
@Tag("extended")
final class BlockingCallsTest {

    private static final String MUST_NOT_BLOCK = "(rpc|http|dns|gossip|health)-[-0-9]+|registry-writer|cluster-timer"
            + "|gossip-news|watches|mirror|consul-queries|eureka-fetches|watchdog";

    private static final String ANY_PORT = "127.0.0.1:0";

    @TempDir
    private Path folder;

    @Test
    void eventLoopsAndTheWriterNeverBlock() throws IOException {
        try (BlockingRecorder calls = new BlockingRecorder();
                GossipingNodes nodes = new GossipingNodes(folder)) {
            Node first = start(nodes, "a", "");
            Node second = start(nodes, "b", nodes.address("a"));
            nodes.awaitAgreement();
            write(nodes, new TestingWeb(first.httpAddress().orElseThrow()));
            read(second);
            nodes.leave("b");

            assertThat(calls.on(MUST_NOT_BLOCK, folder)).isEmpty();
        }
    }

    private static Node start(GossipingNodes nodes, String id, String seed) {
        return nodes.start(
                id,
                Map.of(
                        "cluster.seeds", seed,
                        "http.listen", ANY_PORT,
                        "dns.listen", ANY_PORT,
                        "compat.consul", "true",
                        "compat.eureka", "true"));
    }

    private static void write(GossipingNodes nodes, TestingWeb web) {
        try (TestingCaller caller = nodes.caller("a")) {
            caller.putOntology(
                    "urn:shop", "<urn:Card> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <urn:Payment> .");
            caller.register(TestingCaller.instance("cards-1", "cards", "127.0.0.1", 80), "urn:Card");
        }
        succeeds(() -> web.put("/v1/namespaces/prod", "{}"));
        succeeds(() -> web.put("/v1/instances/db", "{'service':'db','host':'127.0.0.1','port':1,'persistent':true}"));
        succeeds(() -> web.put("/v1/instances/db/status", "{'status':'draining'}"));
        succeeds(() -> web.delete("/v1/instances/db"));
        succeeds(() -> web.put(
                "/v1/agent/service/register",
                "{'Name':'web','Address':'127.0.0.1','Port':1,'Check':{'TTL':'1m','Status':'passing'}}"));
    }

    private static void read(Node node) {
        TestingWeb web = new TestingWeb(node.httpAddress().orElseThrow());
        for (String path : List.of(
                "/v1/services/cards/instances",
                "/v1/query?all=urn:Payment&not=canary",
                "/v1/watch?concept=urn:Payment",
                "/v1/catalog",
                "/v1/instances",
                "/v1/concepts",
                "/v1/ontologies/urn:shop",
                "/v1/summary",
                "/v1/sparql?query=ASK%7B%7D",
                "/v1/vocabulary",
                "/v1/openapi.json",
                "/v1/health/service/cards",
                "/eureka/apps",
                "/ui/",
                "/metrics",
                "/metrics/services")) {
            succeeds(() -> web.get(path));
        }
        try (TestingDns dns = new TestingDns(node.dnsAddress().orElseThrow())) {
            assertThat(dns.udp("cards.service.tagbahn.", Type.A).code()).isZero();
        }
    }

    private static void succeeds(Supplier<TestingWeb.Answer> request) {
        eventually(() -> {
            TestingWeb.Answer answer = request.get();
            assertThat(answer.status())
                    .as("%s", answer.response().body())
                    .matches(status -> status < 300 || status == 503);
            return answer.status() < 300;
        });
    }

    @Test
    void recorderSeesASyncAndAWait() throws IOException {
        try (BlockingRecorder calls = new BlockingRecorder();
                ThreadScheduler thread = new ThreadScheduler("culprit", ThreadScheduler.OnClose.DISCARD)) {
            CompletableFuture.runAsync(this::block, thread).join();

            assertThat(calls.on("culprit", folder))
                    .extracting(call -> call.substring(0, call.indexOf(' ')))
                    .contains("jdk.FileForce", "jdk.ThreadPark");
        }
    }

    private void block() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        try (FileChannel directory = FileChannel.open(folder)) {
            directory.force(true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
