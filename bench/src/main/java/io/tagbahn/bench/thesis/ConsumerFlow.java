// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPInputStream;

/**
 * The whole consumer flow of the thesis's chapter 5: list all tags, select those that are a {@code dbo:Agent} according to
 * Jena's RDFS reasoner, and fetch their hosts with one {@code tagDiscover}.
 */
final class ConsumerFlow {

    private static final String ONTOLOGY = "/io/tagbahn/bench/dbpedia-ontology.ttl.gz";
    private static final String NAMESPACE = "http://dbpedia.org/ontology/";
    private static final String CONCEPT = NAMESPACE + "Agent";

    private final Closure closure;

    private ConsumerFlow(Closure closure) {
        this.closure = closure;
    }

    /** Whether the query has something to find among these tags. It does among the default ones. */
    static boolean appliesTo(List<Tag> tags) {
        return tags.stream().anyMatch(tag -> tag.spelling().endsWith("#type> <" + CONCEPT + ">"));
    }

    /** Parses the DBpedia ontology and runs the reasoner over it, as a consumer does once per ontology version. */
    static ConsumerFlow prepare() {
        try (InputStream in = new GZIPInputStream(
                Objects.requireNonNull(ConsumerFlow.class.getResourceAsStream(ONTOLOGY), ONTOLOGY))) {
            Ontology ontology = new OntologyParser().parse(new Iri(NAMESPACE), RdfFormat.TURTLE, in.readAllBytes());
            return new ConsumerFlow(Reasoning.rdfs().compile(List.of(ontology)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the flow and returns the matching tags. The index is new each time, so every tag is examined again. */
    List<String> discover(RegistryClient client) {
        List<SemanticMatch> matches = SemanticIndex.over(client, closure)
                .discover("<" + CONCEPT + ">")
                .matches();
        if (matches.isEmpty()) {
            throw new IllegalStateException("the consumer flow found no host for " + CONCEPT);
        }
        return matches.stream().map(SemanticMatch::tag).toList();
    }
}
