// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.client.TestShop.PAYMENT;
import static io.tagbahn.client.TestShop.fact;
import static io.tagbahn.client.TestShop.ontology;
import static io.tagbahn.client.TestShop.ports;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The work of inference in the client follows the changes and the matches, and not the size of the registry. */
@Tag("extended")
class InferenceCostTest {

    private Node node;
    private RegistryClient client;

    @BeforeEach
    void start(@TempDir Path folder) {
        node = TestNodes.start(folder);
        client = RegistryClient.connect(TestClients.patient(node));
        client.ontologies().put(ontology(""));
    }

    @AfterEach
    void stop() {
        client.close();
        node.kill();
    }

    private long bytesOf(Runnable work) {
        long before = node.rpcStats().bytesIn() + node.rpcStats().bytesOut();
        work.run();
        return node.rpcStats().bytesIn() + node.rpcStats().bytesOut() - before;
    }

    private void register(int port, int count, IntFunction<String> tag) {
        client.register(
                "filler",
                "10.0.0.2:" + port,
                IntStream.range(0, count).mapToObj(tag).toArray(String[]::new));
    }

    /** The median leaves out heartbeats and the report of the query. */
    private long bytesPerLookup(SemanticIndex index) {
        return LongStream.generate(() ->
                        bytesOf(() -> assertThat(ports(index.discover(PAYMENT))).containsExactly(1)))
                .limit(9)
                .sorted()
                .toArray()[4];
    }

    @Test
    void indexListsTheTagsOnceForAllLookups() {
        client.register("cards", "10.0.0.1:1", NS + "card");
        register(1, 1_000, i -> "urn:few:" + i);
        long amongFew = bytesPerLookup(SemanticIndex.over(client));
        IntStream.range(2, 13).forEach(host -> register(host, 9_000, i -> "urn:many:" + host + ":" + i));
        SemanticIndex index = SemanticIndex.over(client);

        long fiftyAtOnce =
                bytesOf(() -> Stream.generate(() -> index.discoverAsync(PAYMENT).toCompletableFuture())
                        .limit(50)
                        .toList()
                        .forEach(answer -> assertThat(ports(answer.join())).containsExactly(1)));

        assertThat(fiftyAtOnce).isLessThan(2 * bytesOf(client::allNames));
        assertThat(bytesPerLookup(index)).isLessThanOrEqualTo(2 * amongFew);
    }

    @Test
    void copyWorksInProportionToAChange() {
        Registration leaving = client.register("cards", "10.0.0.1:1", NS + "card");
        register(2, 3_000, i -> fact(":p" + i + " a :card"));
        SemanticCopy copy = SemanticCopy.of(client);
        MatchQuery query = PAYMENT.explained();
        assertThat(copy.discover(query).matches()).hasSize(3_001);

        long[] allocated = new long[15];
        for (int i = 0; i < allocated.length; i++) {
            Map<Long, Long> before = allocatedByThread();
            int matches = 3_002 + i;
            client.register("new", "10.0.0.3:" + matches, fact(":new" + i + " a :card"));
            await().until(() -> copy.discover(query).matches().size() == matches);
            allocated[i] = allocatedByThread().entrySet().stream()
                    .mapToLong(each -> each.getValue() - before.getOrDefault(each.getKey(), 0L))
                    .sum();
        }
        Arrays.sort(allocated);
        assertThat(allocated[allocated.length / 2]).isBetween(1L, 1L << 20);

        long bytes = bytesOf(() -> {
            leaving.deregister();
            await().until(() -> !ports(copy.discover(query)).contains(1));
        });
        assertThat(bytes).isLessThan(bytesOf(client::allNames) / 2);
    }

    private static Map<Long, Long> allocatedByThread() {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Stream.of(threads.getThreadInfo(threads.getAllThreadIds()))
                .filter(thread -> thread != null && thread.getThreadName().startsWith("tagbahn-client"))
                .collect(Collectors.toMap(
                        thread -> thread.getThreadId(),
                        thread -> threads.getThreadAllocatedBytes(thread.getThreadId())));
    }
}
