// SPDX-License-Identifier: Apache-2.0
import io.tagbahn.client.CallConfig;
import io.tagbahn.client.InferenceConfig;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.logging.Logger;
import java.util.zip.GZIPOutputStream;

/** Follows the registry's ontologies in a heap of 64 MB while large ones are uploaded. Argument: a node's address. */
public final class SmallHeap {

    private static final Duration PATIENCE = Duration.ofSeconds(120);
    /** The default of {@code ontology.document-bytes}. */
    private static final int DOCUMENT_BYTES_MAX = 64 << 20;

    private static final Iri LARGE = new Iri("urn:large");
    private static final String SUBCLASS = " <http://www.w3.org/2000/01/rdf-schema#subClassOf> ";
    private static final Logger MIRROR_LOG = Logger.getLogger("io.tagbahn.client.internal.inference.mirror.OntologyMirror");

    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final RegistryClient registry;
    private final SemanticCopy copy;
    private final SemanticIndex index;
    private final SemanticCopy reasoning;

    private SmallHeap(RegistryClient registry) {
        MIRROR_LOG.setFilter(record -> warnings.add(record.getMessage()));
        this.registry = registry;
        copy = SemanticCopy.of(registry);
        index = SemanticIndex.over(registry);
        reasoning = SemanticCopy.of(registry, Reasoning.rdfs());
    }

    public static void main(String[] arguments) throws IOException {
        RegistryClientConfig config = RegistryClientConfig.defaults()
                .withRegistries(arguments[0])
                .withCall(CallConfig.defaults().withReadTimeout(PATIENCE).withWriteTimeout(PATIENCE))
                .withInference(InferenceConfig.defaults().withCallTimeout(PATIENCE).withTimeout(PATIENCE));
        try (RegistryClient registry = RegistryClient.connect(config)) {
            byte[] payments = ("<urn:card>" + SUBCLASS + "<urn:payment> .").getBytes(StandardCharsets.UTF_8);
            registry.ontologies().put(new OntologyFile(new Iri("urn:shop"), RdfFormat.TURTLE, payments));
            registry.register("cards", "10.0.0.5:8080", "urn:card");
            registry.register("wallet", "10.0.0.6:8080", "urn:wallet");

            SmallHeap client = new SmallHeap(registry);
            // The size of the first document gives it away. The second is small, but grows in the parser.
            client.outlive(DOCUMENT_BYTES_MAX, i -> "<urn:c" + i + "> <urn:note> \"" + "x".repeat(4_000) + "\" .\n");
            client.outlive(1 << 20, i -> ":a" + i + " s: :b" + i + " .\n");
            registry.ontologies().withForce().remove(new Iri("urn:shop"));
        }
        System.out.println("A client with " + (Runtime.getRuntime().maxMemory() >> 20) + " MiB outlives the uploads.");
    }

    /** Uploads a document that also makes the wallet a payment, and removes it again. */
    private void outlive(int bytes, IntFunction<String> line) throws IOException {
        awaitOnlyCards();
        warnings.clear();
        registry.ontologies()
                .withTimeout(PATIENCE)
                .put(new OntologyFile(LARGE, RdfFormat.TURTLE, compressedDocument(bytes, line)));

        await("the copy asks the registry", () -> finds(copy.discover("urn:payment"), 2, false));
        await("the index asks the registry", () -> finds(index.discover("urn:payment"), 2, false));
        await("the reasoner keeps its version", () -> finds(reasoning.discover("urn:payment"), 1, true));
        String version = registry.status().ontologyVersion();
        await("the versions are current", () -> copy.ontologyVersion().equals(version));
        if (warnings.size() != 3 || !warnings.stream().allMatch(text -> text.contains("-Xmx"))) {
            throw new AssertionError("expected one warning from each of the three, but got " + warnings);
        }

        registry.ontologies().withForce().remove(LARGE);
        awaitOnlyCards();
    }

    private void awaitOnlyCards() {
        await("the copy infers", () -> finds(copy.discover("urn:payment"), 1, false));
        await("the index infers", () -> finds(index.discover("urn:payment"), 1, false));
        await("the reasoner infers", () -> finds(reasoning.discover("urn:payment"), 1, false));
    }

    private static boolean finds(SemanticAnswer answer, int instances, boolean degraded) {
        return answer.instances().size() == instances && answer.degraded() == degraded;
    }

    /** Returns Turtle of exactly this size, which is never in memory as a whole. */
    private static byte[] compressedDocument(int bytes, IntFunction<String> line) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            int left = bytes;
            String next = "@prefix : <urn:large#> . @prefix s:" + SUBCLASS + ". <urn:wallet> s: <urn:payment> .\n";
            for (int i = 0; next.length() <= left; next = line.apply(i++)) {
                out.write(next.getBytes(StandardCharsets.US_ASCII));
                left -= next.length();
            }
            out.write("\n".repeat(left).getBytes(StandardCharsets.US_ASCII));
        }
        return compressed.toByteArray();
    }

    private static void await(String what, BooleanSupplier condition) {
        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new AssertionError("timed out waiting until " + what);
            }
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }
}
