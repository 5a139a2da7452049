// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyParser;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.TagIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.vocabulary.RDFS;
import org.jspecify.annotations.Nullable;

/**
 * Measures the one-time cost of each Jena reasoner on schema.org and DBpedia, and repeated queries against the default.
 *
 * <p>The one-time cost is the first run of reasoning and compiling, without parsing. Queries are timed on the index
 * alone, because a remote call would hide any difference; their figures are medians of five paired rounds.
 */
public final class ReasonerBench {

    private static final int TAGS = 100_000;
    private static final int QUERIES = 1_000;
    private static final int ROUNDS = 5;
    private static final long ROUND_NANOS = 250_000_000;

    private final String name;
    private final Ontology ontology;
    private final List<Tag> tags = new ArrayList<>();
    private final List<MatchQuery> queries = new ArrayList<>();

    private ReasonerBench(String name, String iri, Path file) throws IOException {
        this.name = name;
        this.ontology = new OntologyParser().parse(new Iri(iri), RdfFormat.TURTLE, Files.readAllBytes(file));
        List<Iri> classes = terms(RDFS.Nodes.subClassOf);
        List<Iri> properties = terms(RDFS.Nodes.subPropertyOf);
        Random random = new Random(18);
        for (int i = 0; i < TAGS; i++) {
            tags.add(
                    i % 4 == 0
                            ? new Statement(new Iri("urn:thing:" + i), Statement.RDF_TYPE, any(classes, random))
                            : new Statement(any(classes, random), any(properties, random), any(classes, random)));
        }
        for (int i = 0; i < QUERIES; i++) {
            String concept = any(classes, random).ntriples();
            queries.add(MatchQuery.of(TagPattern.parse(
                    i % 2 == 0
                            ? concept
                            : concept + " " + any(properties, random).ntriples() + " *")));
        }
    }

    /** The optional argument is the folder of the ontologies; the default is relative to the repository's root. */
    public static void main(String[] args) throws IOException {
        Path folder = Path.of(args.length > 0 ? args[0] : "ontology/src/test/resources/ontologies");
        if (!Files.isDirectory(folder)) {
            System.err.println("no such folder: " + folder + "; run from the repository's root, or pass the folder");
            System.exit(2);
        }
        System.out.printf(Locale.ROOT, "%,d tags, %,d queries, median of %d paired rounds%n%n", TAGS, QUERIES, ROUNDS);
        System.out.println(
                "| ontology | reasoner | one-time cost | repeated query | relative to the default | different results |");
        System.out.println("|---|---|---|---|---|---|");
        new ReasonerBench("schema.org", "https://schema.org/", folder.resolve("schemaorg-30.0-all-https.ttl")).run();
        new ReasonerBench("DBpedia", "http://dbpedia.org/ontology/", folder.resolve("dbpedia-ontology.ttl")).run();
    }

    private void run() {
        List<Ontology> ontologies = List.of(ontology);
        TagIndex baseline = TagIndex.of(measure("default", () -> Closure.of(ontologies), null), tags);
        measure("rdfs", () -> Reasoning.rdfs().compile(ontologies), baseline);
        measure("owl", () -> Reasoning.owl().compile(ontologies), baseline);
    }

    private Closure measure(String reasoner, Supplier<Closure> compile, @Nullable TagIndex other) {
        long start = System.nanoTime();
        Closure closure = compile.get();
        long onceMillis = (System.nanoTime() - start) / 1_000_000;
        TagIndex index = TagIndex.of(closure, tags);
        TagIndex baseline = other == null ? index : other;
        // This also warms up both indexes.
        long different = queries.stream()
                .filter(query -> !index.match(query).equals(baseline.match(query)))
                .count();
        microsPerQuery(index);
        double[] micros = new double[ROUNDS];
        double[] ratios = new double[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            double baselineMicros = microsPerQuery(baseline);
            micros[round] = other == null ? baselineMicros : microsPerQuery(index);
            ratios[round] = micros[round] / baselineMicros;
        }
        System.out.printf(
                Locale.ROOT,
                "| %s | %s | %,d ms | %.1f µs | %.2f | %d |%n",
                name,
                reasoner,
                onceMillis,
                median(micros),
                median(ratios),
                different);
        return closure;
    }

    private double microsPerQuery(TagIndex index) {
        long start = System.nanoTime();
        long count = 0;
        long matches = 0;
        do {
            for (MatchQuery query : queries) {
                matches += index.match(query).matches().size();
            }
            count += queries.size();
        } while (System.nanoTime() - start < ROUND_NANOS);
        if (matches == 0) {
            throw new IllegalStateException("no query matched any tag");
        }
        return (System.nanoTime() - start) / 1e3 / count;
    }

    /** The named terms on either side of a predicate. */
    private List<Iri> terms(Node predicate) {
        return ontology.graph().stream(Node.ANY, predicate, Node.ANY)
                .flatMap(triple -> Stream.of(triple.getSubject(), triple.getObject()))
                .filter(Node::isURI)
                .map(Node::getURI)
                .distinct()
                .sorted()
                .map(Iri::new)
                .toList();
    }

    private static Iri any(List<Iri> terms, Random random) {
        return terms.get(random.nextInt(terms.size()));
    }

    private static double median(double[] values) {
        Arrays.sort(values);
        return values[values.length / 2];
    }
}
