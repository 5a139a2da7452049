// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.SmallHeapNode.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.PutOntologyQuery;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No document ends a node that has a heap of 256 MiB, and lookups continue while it is read.
 *
 * <p>By default, a few generated documents are uploaded. {@code -Ddocuments.kilobytes=256,1024,4096} uploads every
 * shape at each of these sizes. {@code -Ddocuments.shapes=REGEX} selects shapes, and {@code -Ddocuments.seed} chooses another seed.
 */
@Tag("slow")
class LargeDocumentsIT {

    private static final long SEED = Long.getLong("documents.seed", 1);
    private static final String KILOBYTES = System.getProperty("documents.kilobytes", "");
    private static final String SHAPES = System.getProperty("documents.shapes", ".*");
    private static final int SAMPLES = 10;
    private static final int SAMPLE_KILOBYTES = 16;

    private static final String PATH = "/v1/ontologies/" + TestingWeb.encoded(LargeDocuments.IRI);
    private static final String LOADED = "loaded";
    private static final String NO_MEMORY = "needs more memory than this node has free";
    private static final int THRIFT_BYTES_MAX = 16_000_000;

    /** Processor time, which a busy machine does not stretch. Most documents take a small part of this. */
    private static final Duration PROCESSOR_TIME_MAX = Duration.ofSeconds(45);

    @TempDir
    private static Path folder;

    private static final List<SmallHeapNode> started = new ArrayList<>();

    private SmallHeapNode node;

    /** The tests share a node, unless one of them has ended it. */
    @BeforeEach
    void start() throws IOException {
        if (started.isEmpty() || started.get(0).log().contains("OutOfMemoryError")) {
            started.add(0, new SmallHeapNode(folder.resolve("shared" + started.size()), 256).awaitReady());
            String instance = "{'service':'service-1','host':'127.0.0.1','port':9001,'persistent':true}";
            assertThat(started.get(0).web().put("/v1/instances/one", instance).status())
                    .isBetween(200, 201);
        }
        node = started.get(0);
    }

    @AfterAll
    static void stop() {
        started.forEach(SmallHeapNode::close);
    }

    @Test
    void generatedDocumentsAreLoadedOrRefused() throws IOException {
        System.out.println("documents.seed=" + SEED);
        Random random = new Random(SEED);
        for (String size : KILOBYTES.isEmpty() ? List.of("" + SAMPLE_KILOBYTES) : List.of(KILOBYTES.split(","))) {
            LargeDocuments documents = new LargeDocuments(random, 1_000 * Integer.parseInt(size));
            Map<String, LargeDocuments.Shape> shapes = documents.trees();
            shapes.putAll(documents.extremes());
            List<String> names = new ArrayList<>(shapes.keySet());
            names.removeIf(name -> !name.matches(SHAPES));
            if (KILOBYTES.isEmpty()) {
                Collections.shuffle(names, random);
            }
            for (Map.Entry<String, LargeDocuments.Shape> shape : shapes.entrySet()) {
                int place = names.indexOf(shape.getKey());
                if (place >= 0 && (place < SAMPLES || !KILOBYTES.isEmpty())) {
                    String outcome = upload(
                            shape.getKey() + ", " + size + " kB",
                            shape.getValue().bytes(),
                            random);
                    if (documents.trees().containsKey(shape.getKey()) && Integer.parseInt(size) <= 1_024) {
                        assertThat(outcome)
                                .as("%s, seed %d", shape.getKey(), SEED)
                                .isEqualTo(LOADED);
                    }
                }
            }
        }
    }

    /** Uploads over HTTP or Thrift, plain or compressed, as a dry run or not. */
    private String upload(String name, byte[] document, Random random) throws IOException {
        byte[] sent = random.nextBoolean() || document.length > THRIFT_BYTES_MAX ? gzip(document) : document;
        boolean dryRun = random.nextBoolean();
        boolean overHttp = random.nextBoolean();
        String outcome = watched(name, () -> overHttp ? put(node, sent, dryRun) : putOverThrift(sent, dryRun));
        if (outcome.equals(LOADED) && !dryRun) {
            assertThat(node.web().delete(PATH).status()).as(name).isEqualTo(204);
        }
        return outcome;
    }

    @Test
    void documentsThatExpandBeyondTheHeapAreRefused() throws IOException {
        byte[] aliased = LargeDocuments.sharedServices(1_100, 880).getBytes(UTF_8);
        assertThat(watched("aliases", () -> put(node, aliased, true))).containsAnyOf("larger than", NO_MEMORY);
        byte[] tooLong = gzip(("concepts:\n" + "# padding\n".repeat(4_300_000)).getBytes(UTF_8));
        assertThat(watched("43 MB of YAML", () -> put(node, tooLong, true))).contains("at most 8388608 characters");
        Map<String, LargeDocuments.Shape> shapes = new LargeDocuments(new Random(SEED), 6_000_000).extremes();
        for (String name : List.of("yaml short values", "json-ld small nodes", "xml literal")) {
            byte[] document = shapes.getOrDefault(name, () -> "").bytes();
            assertThat(watched(name, () -> putOverThrift(document, false))).contains(NO_MEMORY, "-Xmx");
        }
    }

    @Test
    void conceptsThatShareManyServicesAreLoaded() throws IOException {
        byte[] taxonomy = LargeDocuments.sharedServices(1_100, 250).getBytes(UTF_8);
        assertThat(watched("275,000 placements", () -> put(node, taxonomy, false)))
                .isEqualTo(LOADED);
        assertThat(node.web().get("/v1/matches?concept=concept-1099").response().body())
                .contains("9001");
        assertThat(node.web().delete(PATH + "?force").status()).isEqualTo(204);
    }

    @Test
    void concurrentUploadsShareTheHeap() throws IOException {
        Random random = new Random(SEED);
        int chars = KILOBYTES.isEmpty() ? 100_000 : 1_500_000;
        List<byte[]> documents = new LargeDocuments(random, chars)
                .trees().values().stream()
                        .limit(4)
                        .map(LargeDocuments.Shape::bytes)
                        .toList();
        watched("four uploads at once", () -> {
            List<CompletableFuture<Integer>> statuses = documents.stream()
                    .map(document -> inThread(() -> sendLarge(PATH, document)))
                    .toList();
            List<Integer> all = statuses.stream().map(CompletableFuture::join).toList();
            assertThat(all).contains(200).isSubsetOf(200, 400, 429, 503);
            return all.toString();
        });
        assertThat(node.web().delete(PATH).status()).isEqualTo(204);
    }

    @Test
    void concurrentLargeBodiesAreRefused() throws IOException {
        byte[] tags = ("{\"tags\":[" + "\"abcdefghij\",".repeat(999_999) + "\"a\"]}").getBytes(UTF_8);
        byte[] padding = new byte[30 << 20];
        watched("large bodies", () -> {
            List<CompletableFuture<Integer>> statuses = Stream.of(
                            PATH, PATH, PATH, PATH, "/v1/sparql", "/v1/lookups", "/v1/lookups")
                    .map(path -> inThread(() -> sendLarge(path, path.equals("/v1/lookups") ? tags : padding)))
                    .toList();
            assertThat(statuses.stream().map(CompletableFuture::join)).isSubsetOf(400, 413, 429, 503);
            return "refused";
        });
    }

    private int sendLarge(String path, byte[] body) {
        String type = path.equals(PATH)
                ? "text/turtle"
                : path.endsWith("sparql") ? "application/sparql-query" : "application/json";
        try {
            return node.web()
                    .send(node.web()
                            .request(path)
                            .header("content-type", type)
                            .method(path.equals(PATH) ? "PUT" : "POST", HttpRequest.BodyPublishers.ofByteArray(body)))
                    .status();
        } catch (UncheckedIOException e) {
            // The node may refuse a body and close the connection while the client is still sending.
            return 503;
        }
    }

    @Test
    void nodeWithLessMemoryNeitherFetchesNorOpensWhatDoesNotFit() throws IOException {
        String document = "<#a> <#b> 'a long text" + " and more".repeat(1_300_000) + "' .";
        Path large = folder.resolve("large");
        try (Node first = TestNodes.start(large.resolve("data"));
                TestingCaller caller = new TestingCaller(first.address(), PATIENCE).retrying();
                SmallHeapNode small = new SmallHeapNode(
                                folder.resolve("small"), 64, "cluster.seeds=" + first.advertised())
                        .awaitReady()) {
            await().atMost(PATIENCE).until(() -> caller.members(null).size() == 2);
            caller.putOntology("https://small.example/ns", "<#a> <#b> <#c> .");
            assertThat(caller.putOntology(LargeDocuments.IRI, document).getWarnings())
                    .anyMatch(warning -> warning.startsWith("not yet in effect"));
            assertHasOnlyTheSmallOntology(small, "may lack a change");
        }
        try (SmallHeapNode restarted =
                new SmallHeapNode(folder.resolve("alone"), 64, "node.data-dir=" + withOntologiesOf(large))) {
            await().atMost(PATIENCE)
                    .until(() -> restarted.web().get("/health/ready").status() == 200);
            assertHasOnlyTheSmallOntology(restarted, "could not load the stored ontology " + LargeDocuments.IRI);
        }
    }

    /** Returns a new data directory with a node's ontologies, but without its memory of other members. */
    private static Path withOntologiesOf(Path node) throws IOException {
        Path data = Files.createDirectories(folder.resolve("moved"));
        Files.move(node.resolve("data").resolve("ontologies"), data.resolve("ontologies"));
        return data;
    }

    /** The node knows that it lacks an ontology, so it refuses to list the others as if they were all. */
    private static void assertHasOnlyTheSmallOntology(SmallHeapNode small, String refusal) throws IOException {
        small.assertAlive("with a heap of 64 MiB");
        assertThat(small.web().get("/v1/ontologies").response().body()).contains("not-ready", refusal);
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(small.web().get("/metrics").response().body())
                                .containsPattern("(?m)^tagbahn_ontologies 1(\\.0)?$"));
    }

    /** Runs an upload while it looks up a service again and again, and prints the measurements. */
    private String watched(String name, Supplier<String> upload) throws IOException {
        Duration before = node.processorTime();
        long startNanos = System.nanoTime();
        CompletableFuture<String> outcome = inThread(upload);
        CompletableFuture<Long> tookNanos = outcome.handle((done, error) -> System.nanoTime() - startNanos);
        List<Long> lookupNanos = new ArrayList<>();
        try {
            await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(50))
                    .atMost(PATIENCE)
                    .until(() -> {
                        long sentNanos = System.nanoTime();
                        assertThat(node.web()
                                        .get("/v1/services/service-1/instances")
                                        .response()
                                        .body())
                                .contains("9001");
                        lookupNanos.add(System.nanoTime() - sentNanos);
                        assertThat(node.processorTime().minus(before))
                                .as("%s, seed %d", name, SEED)
                                .isLessThan(PROCESSOR_TIME_MAX);
                        return outcome.isDone();
                    });
        } finally {
            node.assertAlive(name + ", seed " + SEED);
        }
        System.out.printf(
                "%-34s %6d ms, %6d ms of CPU, slowest lookup %4d ms: %.110s%n",
                name,
                tookNanos.join() / 1_000_000,
                node.processorTime().minus(before).toMillis(),
                Collections.max(lookupNanos) / 1_000_000,
                outcome.join());
        return outcome.join();
    }

    private static <T> CompletableFuture<T> inThread(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task, "upload").start());
    }

    /** Returns {@link #LOADED}, or the reason for the refusal. */
    private static String put(SmallHeapNode to, byte[] document, boolean dryRun) {
        TestingWeb.Answer answer = to.web()
                .send(to.web()
                        .request(PATH + "?dryRun=" + dryRun)
                        .PUT(HttpRequest.BodyPublishers.ofByteArray(document)));
        assertThat(answer.status()).as(answer.response().body()).isIn(200, 400);
        return answer.status() == 200 ? LOADED : answer.json().get("detail").asString();
    }

    private String putOverThrift(byte[] document, boolean dryRun) {
        try (TestingCaller caller = new TestingCaller(node.address(), PATIENCE).retrying()) {
            caller.putOntology(
                    new PutOntologyQuery(LargeDocuments.IRI, ByteBuffer.wrap(document), "application/octet-stream")
                            .setDryRun(dryRun)
                            .setContext(new CallContext().setDeadlineMillis(PATIENCE.toMillis())));
            return LOADED;
        } catch (InvalidArgument e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static byte[] gzip(byte[] document) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(document);
        }
        return compressed.toByteArray();
    }
}
