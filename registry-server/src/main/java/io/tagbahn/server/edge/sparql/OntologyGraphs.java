// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.server.service.ontology.OntologyService;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.impl.GraphBase;
import org.apache.jena.sparql.graph.GraphFactory;
import org.apache.jena.util.iterator.ExtendedIterator;

/**
 * An LRU cache of ontology documents as RDF graphs. A document is parsed when a query first reads it. The size of a graph in
 * memory is unknown, so the garbage collector may drop any that no query is reading.
 */
final class OntologyGraphs {

    private final OntologyService ontologies;
    private final SparqlTerms config;
    /** In access order, least recently used first. */
    private final Map<Iri, Parsed> parsed = new LinkedHashMap<>(16, 0.75f, true);

    private record Parsed(String contentHash, long triples, SoftReference<Graph> graph) {}

    OntologyGraphs(OntologyService ontologies, SparqlTerms config) {
        this.ontologies = ontologies;
        this.config = config;
    }

    /** Returns a lazily loaded graph of a document for one query. */
    Graph graph(OntologyInfo info, CallContext context, Budget budget) {
        return new OfDocument(info, context, budget);
    }

    private final class OfDocument extends GraphBase {
        private final OntologyInfo info;
        private final CallContext context;
        private final Budget budget;

        OfDocument(OntologyInfo info, CallContext context, Budget budget) {
            this.info = info;
            this.context = context;
            this.budget = budget;
        }

        @Override
        protected ExtendedIterator<Triple> graphBaseFind(Triple pattern) {
            budget.step();
            Graph loaded;
            try {
                loaded = load(info, context, budget);
            } catch (RegistryException e) {
                throw budget.fail(e);
            }
            return loaded.find(pattern).mapWith(triple -> {
                budget.step();
                return triple;
            });
        }
    }

    private synchronized Graph load(OntologyInfo info, CallContext context, Budget budget) {
        Parsed known = parsed.get(info.iri());
        Graph cached = known != null && known.contentHash().equals(info.contentHash())
                ? known.graph().get()
                : null;
        if (cached != null) {
            return cached;
        }
        if (info.triples() > config.ontologyTriples()) {
            throw new InvalidArgument(
                    "query",
                    "reads " + info.iri() + ", which has " + info.triples() + " triples; the limit for SPARQL is "
                            + config.ontologyTriples() + " (sparql.ontology-triples)");
        }
        Duration left = Duration.ofNanos(Math.max(1, budget.nanosLeft()));
        Ontology ontology;
        try {
            ontology = BlockingCalls.await(ontologies.withTriples(info.iri(), context.withDeadline(left)), left);
        } catch (NotFound e) {
            return GraphFactory.createDefaultGraph(); // removed after the snapshot was taken
        }
        Graph graph = ontology.graph();
        parsed.put(info.iri(), new Parsed(ontology.contentHash(), graph.size(), new SoftReference<>(graph)));
        evict();
        return graph;
    }

    private void evict() {
        long triples = 0;
        for (Parsed each : parsed.values()) {
            triples += each.triples();
        }
        Iterator<Parsed> oldest = parsed.values().iterator();
        while (triples > config.ontologyTriples() && parsed.size() > 1 && oldest.hasNext()) {
            triples -= oldest.next().triples();
            oldest.remove();
        }
    }
}
