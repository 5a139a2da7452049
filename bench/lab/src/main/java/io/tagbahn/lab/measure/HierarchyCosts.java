// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.jena.graph.Graph;
import org.apache.jena.rdfs.RDFSFactory;
import org.apache.jena.reasoner.rulesys.GenericRuleReasoner;
import org.apache.jena.reasoner.rulesys.RDFSFBRuleReasoner;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.riot.RDFParser;
import org.apache.jena.sparql.exec.QueryExec;
import org.apache.jena.sparql.graph.GraphFactory;

/**
 * Measures a new JVM's first answer over large ontologies and 1,000 descriptions: the CPU of the whole process, and its heap afterwards. A
 * caller is paired with a Jena program that parses the same files and runs the same query.
 */
final class HierarchyCosts {

    private static final int DESCRIPTIONS = 1_000;
    private static final String RULE = "[(?p <urn:shop:fee> ?fee) le(?fee, 500) -> (?p rdf:type <urn:shop:cheap>)]";
    private static final Path SCHEMA_ORG =
            Path.of("ontology/src/test/resources/ontologies/schemaorg-30.0-all-https.ttl");
    private static final String FACTS = "facts.ttl";
    private static final String QUERY = "query.rq";

    private final RegistryClient client;
    private final String address;

    HierarchyCosts(RegistryClient client, String address) {
        this.client = client;
        this.address = address;
    }

    void run() throws IOException {
        Path folder = prepare(List.of(tree(8_000)), "urn:class:1", i -> "urn:class:" + (7_999 - 4 * i));
        compare("8,000 classes", folder, "rdfs", "256m");
        compare("8,000 classes", folder, "rules", "256m");
        List<String> types = List.of("Bank", "Airline", "Brewery", "City");
        folder = prepare(
                List.of(InferenceBench.dbpedia(), Files.readAllBytes(SCHEMA_ORG)),
                InferenceBench.DBO + "Organisation",
                i -> InferenceBench.DBO + types.get(i % types.size()));
        compare("DBpedia and schema.org", folder, "rdfs", "256m");
        compare("DBpedia and schema.org", folder, "rules", "256m");
        compare(
                "80,000 classes",
                prepare(List.of(tree(80_000)), "urn:class:1", i -> "urn:class:" + (79_999 - 40 * i)),
                "rdfs",
                "1g");
    }

    private static byte[] tree(int classes) {
        return IntStream.range(1, classes)
                .mapToObj(i -> "<urn:class:" + i + "> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <urn:class:"
                        + (i - 1) / 2 + "> .\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
    }

    /** Replaces the registry's ontologies and descriptions, and returns a folder with the same data. */
    private Path prepare(List<byte[]> ontologies, String wanted, IntFunction<String> typeOf) throws IOException {
        Path folder = Files.createTempDirectory("tagbahn-hierarchy");
        List<String> descriptions = IntStream.range(0, DESCRIPTIONS)
                .mapToObj(i -> "<urn:shop:p" + i + "> a <" + typeOf.apply(i) + "> ; <urn:shop:fee> " + i + " .")
                .toList();
        for (int i = 0; i < DESCRIPTIONS; i++) {
            InferenceBench.register(
                    client,
                    1 + i,
                    Description.read(FACTS, descriptions.get(i).getBytes(StandardCharsets.UTF_8))
                            .tags());
        }
        client.ontologies()
                .list()
                .forEach(earlier -> client.ontologies().withForce().remove(earlier.iri()));
        for (int i = 0; i < ontologies.size(); i++) {
            client.ontologies()
                    .put(new OntologyFile(new Iri("urn:ontology:" + i), RdfFormat.TURTLE, ontologies.get(i)));
            Files.write(folder.resolve(i + ".ttl"), ontologies.get(i));
        }
        Files.write(folder.resolve(FACTS), descriptions);
        Files.writeString(
                folder.resolve(QUERY),
                "SELECT ?provider { ?provider a <" + wanted + "> ; <urn:shop:fee> ?fee } ORDER BY ?fee LIMIT 1");
        return folder;
    }

    private void compare(String name, Path folder, String reasoner, String heap) throws IOException {
        List<String[]> callers = new ArrayList<>();
        List<String[]> bare = new ArrayList<>();
        for (int pair = 0; pair < InferenceBench.PAIRS; pair++) {
            // Jena's own rules of RDFS need more memory for a large hierarchy.
            bare.add(start(reasoner.equals("rules") ? "2g" : heap, folder, reasoner, "bare"));
            callers.add(start(heap, folder, reasoner, address));
            if (!bare.get(pair)[0].equals(callers.get(pair)[0])) {
                throw new IllegalStateException(
                        "Jena selects " + bare.get(pair)[0] + ", and the caller " + callers.get(pair)[0]);
            }
        }
        for (int column : List.of(1, 2)) {
            IntToDoubleFunction own = pair -> Double.parseDouble(callers.get(pair)[column]);
            IntToDoubleFunction jenas = pair -> Double.parseDouble(bare.get(pair)[column]);
            System.out.printf(
                    "%s, %s: %.0f %s against %.0f with bare Jena, median ratio %.2f%n",
                    name,
                    reasoner,
                    median(own),
                    column == 1 ? "ms of CPU" : "MB of heap",
                    median(jenas),
                    median(pair -> own.applyAsDouble(pair) / jenas.applyAsDouble(pair)));
        }
    }

    private static double median(IntToDoubleFunction ofPair) {
        return IntStream.range(0, InferenceBench.PAIRS)
                .mapToDouble(ofPair)
                .sorted()
                .toArray()[InferenceBench.PAIRS / 2];
    }

    private static String[] start(String heap, Path folder, String reasoner, String source) throws IOException {
        return InferenceBench.figures(InferenceBench.startJvm(
                List.of("-Xmx" + heap, "-cp", System.getProperty("java.class.path")),
                "--hierarchy",
                folder.toString(),
                reasoner,
                source));
    }

    /** Runs in the new JVM, and prints the selected provider, the CPU and the heap. */
    static void answerOnce(Path folder, boolean hasRules, String source) throws IOException {
        if (source.equals("bare")) {
            answerWithJena(folder, hasRules);
            return;
        }
        SparqlSelector selector = SparqlSelector.read(folder.resolve(QUERY));
        try (RegistryClient registry = RegistryClient.connect(source);
                Caller caller = hasRules
                        ? Caller.of(
                                SemanticCopy.of(
                                        registry,
                                        Reasoning.rules(
                                                        "shop.rules",
                                                        ("@include <RDFS>.\n" + RULE).getBytes(StandardCharsets.UTF_8))
                                                .withTags()),
                                selector)
                        : Caller.of(registry, selector)) {
            report(caller.call(
                    InferenceBench.PATIENCE,
                    Idempotency.IDEMPOTENT,
                    host -> "urn:shop:p" + (host.instance().port() - 1)));
        }
    }

    private static void answerWithJena(Path folder, boolean hasRules) throws IOException {
        Graph stated = GraphFactory.createDefaultGraph();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.ttl")) {
            files.forEach(file -> RDFParser.source(file).parse(stated));
        }
        Graph inferred = hasRules
                ? new GenericRuleReasoner(RDFSFBRuleReasoner.loadRules())
                        .addRules(Rule.parseRules(RULE))
                        .bind(stated)
                : RDFSFactory.graphRDFS(stated, stated);
        try (QueryExec execution = QueryExec.graph(inferred)
                .query(Files.readString(folder.resolve(QUERY)))
                .build()) {
            report(execution.select().next().get("provider").getURI());
        }
    }

    private static void report(String provider) {
        double cpuMillis = InferenceBench.cpuMillis(ProcessHandle.current());
        System.gc();
        long usedBytes =
                Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        System.out.println(provider + " " + cpuMillis + " " + usedBytes / 1e6);
    }
}
