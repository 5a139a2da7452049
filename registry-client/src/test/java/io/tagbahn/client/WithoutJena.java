// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SourceFormat;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A small service that registers and discovers, in a process of its own. Arguments: the registry, and {@code exit} or
 * {@code wait}.
 */
final class WithoutJena {

    private WithoutJena() {}

    public static void main(String[] arguments) throws InterruptedException {
        try {
            throw new AssertionError("Jena is here: " + Class.forName("org.apache.jena.graph.Node"));
        } catch (ClassNotFoundException e) {
            System.out.println("without Jena: " + e.getMessage());
        }
        RegistryClient registry =
                RegistryClient.connect(TestClients.patient(arguments[0])).closeOnShutdown();
        String tag = "http://example.org/obras#Livro";
        Registration registration = registry.register("books", "10.0.0.5:8080", tag);
        List<Instance> byName = registry.discover("books").instances();
        List<Instance> byTag = registry.tagDiscover(tag).instances().getOrDefault(tag, List.of());
        if (!byName.equals(byTag) || !byName.contains(registration.instance())) {
            throw new AssertionError(byName + " by name, " + byTag + " by tag");
        }
        try (Caller books = Caller.of(registry, CallTarget.concept(tag))) {
            books.awaitReady(Duration.ofMinutes(1));
            if (!byName.contains(
                    books.<Instance>call(Duration.ofMinutes(1), Idempotency.IDEMPOTENT, CalledHost::instance))) {
                throw new AssertionError("the caller has chosen another host");
            }
        }
        List<Runnable> semantic = List.of(
                () -> SemanticCopy.of(registry),
                () -> SemanticIndex.over(registry),
                () -> Reasoning.owl(),
                () -> SparqlSelector.parse("SELECT ?provider {}"),
                () -> Reasoning.rules(Path.of("shop.rules")),
                () -> new OntologyReader(),
                () -> new OntologyParser().parse(new Iri(tag), RdfFormat.TURTLE, new byte[0]));
        semantic.forEach(WithoutJena::checkNamesJena);
        if (SourceFormat.ofFileName("shop.trig.gz").isEmpty()) {
            throw new AssertionError("uploading must not need Jena");
        }
        System.out.println("registered");
        if (arguments[1].equals("wait")) {
            Thread.currentThread().join();
        }
        System.exit(0);
    }

    private static void checkNamesJena(Runnable use) {
        try {
            use.run();
        } catch (IllegalStateException e) {
            if (String.valueOf(e.getMessage()).contains("org.apache.jena:jena-arq")) {
                return;
            }
            throw e;
        }
        throw new AssertionError("inference started without Jena");
    }
}
