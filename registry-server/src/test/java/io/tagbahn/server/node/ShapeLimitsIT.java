// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.Carriers.PREFIXES;
import static io.tagbahn.server.node.Carriers.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tagbahn.semantics.Description;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.LeaseRef;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The costliest shapes and descriptions, in a node of 128 MiB. */
@Tag("slow")
class ShapeLimitsIT {

    private static final String SHAPES = PREFIXES + """
            :Offer sh:targetClass :Carrier ; sh:property
                [ sh:path :rate ; sh:node :Rate ], [ sh:path :partner ; sh:node :Offer ],
                [ sh:path rdfs:label ; sh:pattern '^(.*a){30}$' ],
                [ sh:path ( :stops [ sh:zeroOrMorePath rdf:rest ] rdf:first ) ; sh:datatype xsd:integer ] .
            :Rate sh:property [ sh:path :price ; sh:minCount 1 ; sh:maxInclusive 9000 ] .
            :Coded sh:targetClass :Carrier ; sh:node [ sh:property [ sh:path :code ; sh:in ( %s ) ] ] .
            """.formatted(numbers(2_000, "'code-%d'", " "));

    private static String numbers(int count, String format, String separator) {
        return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining(separator));
    }

    @Test
    void everyDescriptionGetsAnAnswerWhileHeartbeatsGoOn(@TempDir Path folder) throws IOException {
        try (SmallHeapNode node = new SmallHeapNode(folder, 128).awaitReady();
                TestingCaller thrift = new TestingCaller(node.address(), SmallHeapNode.PATIENCE);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(thrift.putOntology("urn:shapes", SHAPES).getWarnings())
                    .anyMatch(text -> text.contains("recursive"));
            int pairs = Description.STATEMENTS_MAX / 2 - 1;
            String rates = ":acme a :Carrier ; " + numbers(pairs, ":rate [ :price %d ]", " ; ") + " .";

            thrift.advertise(query("rates", rates));
            thrift.advertise(query("list", ":acme a :Carrier ; :stops ( " + numbers(pairs, "%d", " ") + " ) ."));
            long generation = thrift.advertise(query("cycle", ":acme a :Carrier ; :partner :acme ."))
                    .getGeneration();
            assertThatThrownBy(() -> thrift.advertise(query("dear", rates.replace(":price ", ":price 9999"))))
                    .hasMessageContaining("sh:maxInclusive 9000");
            assertThatThrownBy(() -> thrift.advertise(
                            query("codes", ":acme a :Carrier ; :code " + numbers(2 * pairs, "%d", ", ") + " .")))
                    .hasMessageContaining("cannot be checked within");

            List<CompletableFuture<Throwable>> slow = IntStream.range(0, 50)
                    .mapToObj(i -> query("slow", ":acme a :Carrier ; rdfs:label '" + "a".repeat(60) + i + "' ."))
                    .map(request -> request.setContext(new CallContext().setDeadlineMillis(60_000)))
                    .map(request -> CompletableFuture.supplyAsync(
                            () -> catchThrowable(() -> thrift.advertise(request)), threads))
                    .toList();
            CompletableFuture.anyOf(slow.toArray(CompletableFuture<?>[]::new)).join();
            assertThat(thrift.heartbeat(new LeaseRef("cycle", generation)).getUnknown())
                    .isEmpty();
            assertThat(thrift.discover("carrier")).hasSize(3);
            thrift.advertise(query("replica", ":acme a :Carrier ; :partner :acme ."));
            assertThat(slow).as("these did not wait for the checks").anyMatch(check -> !check.isDone());
            slow.forEach(check -> assertThat(check.join()).hasMessageContaining("cannot be checked within"));
            node.assertAlive("the checks");
        }
    }

    @Test
    void uploadIsCheckedAmongTenThousandDescriptions(@TempDir Path folder) throws IOException {
        try (SmallHeapNode node = new SmallHeapNode(folder, 256).awaitReady();
                TestingCaller thrift = new TestingCaller(node.address(), SmallHeapNode.PATIENCE)) {
            thrift.putOntology("urn:ship", Carriers.VOCABULARY);
            int registered = 0;
            for (int count : List.of(2_500, 5_000, 10_000)) {
                for (; registered < count; registered++) {
                    thrift.advertise(query("c" + registered, Carriers.TWO_PRICES.replace(":acme", ":c" + registered)));
                }
                var before = node.processorTime();
                JsonNode impact = Carriers.upload(node.web(), "urn:shapes?dryRun", Carriers.SHAPES)
                        .json()
                        .get("impact");

                System.out.println(
                        count + " descriptions: " + node.processorTime().minus(before));
                assertThat(impact.get("incomplete")).isEmpty();
                assertThat(impact.get("changes").size() + impact.get("omitted").asInt())
                        .isEqualTo(count);
            }
            node.assertAlive("the uploads");
        }
    }
}
