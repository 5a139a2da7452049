// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.semantics.internal.query.ProviderQuery;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.server.edge.http.WebResponse;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.irix.IRIException;
import org.apache.jena.query.Query;
import org.apache.jena.query.QueryFactory;
import org.apache.jena.riot.RDFWriter;
import org.apache.jena.riot.SysRIOT;
import org.apache.jena.shared.InvalidPropertyURIException;
import org.apache.jena.sparql.core.DatasetGraph;
import org.apache.jena.sparql.core.DatasetGraphMapLink;
import org.apache.jena.sparql.core.DynamicDatasets;
import org.apache.jena.sparql.core.Quad;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.exec.QueryExec;
import org.apache.jena.sparql.exec.QueryExecBuilder;
import org.apache.jena.sparql.exec.RowSet;
import org.apache.jena.sparql.exec.RowSetStream;
import org.apache.jena.sparql.graph.GraphFactory;
import org.apache.jena.sparql.resultset.ResultsWriter;

/** One execution of a query against its dataset. Confined to the worker thread. */
final class QueryRun {

    private final SparqlRequest request;
    private final Query query;
    private final ResultFormat format;
    private final RegistrySnapshot snapshot;
    private final DatasetGraph dataset;
    private final SparqlTerms config;
    private final Budget budget;

    /**
     * @param registry the default graph, which presents the snapshot
     */
    QueryRun(
            SparqlRequest request,
            Query query,
            ResultFormat format,
            RegistrySnapshot snapshot,
            RegistryGraph registry,
            OntologyGraphs ontologies,
            CallContext context,
            SparqlTerms config,
            Budget budget) {
        this.request = request;
        this.query = query;
        this.format = format;
        this.snapshot = snapshot;
        this.config = config;
        this.budget = budget;
        DatasetGraph all = new DatasetGraphMapLink(registry);
        for (OntologyInfo info : snapshot.ontologies()) {
            all.addGraph(RegistryVocabulary.iri(info.iri().value()), ontologies.graph(info, context, budget));
        }
        this.dataset = selectGraphs(all);
    }

    /** Selects the graphs named by the request, otherwise those named by the query, otherwise all graphs. */
    private DatasetGraph selectGraphs(DatasetGraph all) {
        boolean byRequest =
                !request.defaultGraphs().isEmpty() || !request.namedGraphs().isEmpty();
        Set<Node> defaults = known(byRequest ? request.defaultGraphs() : query.getGraphURIs());
        Set<Node> named = known(byRequest ? request.namedGraphs() : query.getNamedGraphURIs());
        query.getGraphURIs().clear();
        query.getNamedGraphURIs().clear();
        return defaults.isEmpty() && named.isEmpty()
                ? all
                : DynamicDatasets.dynamicDataset(defaults, named, all, false);
    }

    private Set<Node> known(List<String> graphs) {
        Set<String> names = new HashSet<>();
        snapshot.ontologies().forEach(info -> names.add(info.iri().value()));
        names.add(Quad.defaultGraphIRI.getURI());
        names.add(Quad.unionGraph.getURI());
        Set<Node> known = new LinkedHashSet<>();
        for (String graph : graphs) {
            if (!names.contains(graph)) {
                throw new InvalidArgument(
                        "query",
                        "graph <" + graph + "> is not an ontology in the registry; remote graphs are not fetched");
            }
            known.add(RegistryVocabulary.iri(graph));
        }
        return known;
    }

    /** @param headers called after the query has run */
    WebResponse execute(Supplier<Map<String, String>> headers) {
        BoundedBytes out = new BoundedBytes(budget, config.answerBytes());
        if (query.isAskType()) {
            try (QueryExec execution = execution(query)) {
                ResultsWriter.create().lang(format.table()).write(out, execution.ask());
            }
        } else if (query.isSelectType()) {
            try (QueryExec execution = execution(query)) {
                RowSet rows = execution.select();
                if (!rows.hasNext() && isSelector()) {
                    throw new InvalidArgument(
                            "query",
                            "this is a selector, and finds nothing here, because descriptions are not asserted in this"
                                    + " endpoint's graph; send it to /v1/select,"
                                    + " or run 'tagbahn discover --sparql FILE'");
                }
                ResultsWriter.create().lang(format.table()).write(out, limited(rows));
            }
        } else {
            Graph graph = query.isConstructType() ? constructed() : described();
            graph.getPrefixMapping().setNsPrefixes(query.getPrefixMapping());
            try {
                // Jena would refuse IRIs that tags may be, such as urn:shop.
                RDFWriter.source(graph)
                        .format(format.graph())
                        .set(SysRIOT.sysRdfWriterProperties, Map.of("allowBadURIs", "true"))
                        .output(out);
            } catch (InvalidPropertyURIException | IRIException e) {
                throw new InvalidArgument(
                        "accept", "the result has an IRI that RDF/XML cannot express; ask for text/turtle instead");
            }
        }
        return new WebResponse(200, format.contentType(), out.buffer(), headers.get());
    }

    /** Returns whether a caller could select hosts with the query, and it uses neither the registry's vocabulary nor an ontology's graph. */
    private boolean isSelector() {
        if (!query.getResultVars().contains("provider")
                || !request.defaultGraphs().isEmpty()) {
            return false;
        }
        try {
            return new ProviderQuery(request.query())
                    .iris().stream().noneMatch(iri -> iri.startsWith(RegistryVocabulary.NAMESPACE));
        } catch (InvalidArgument e) {
            return false; // it uses something that no selector may, such as FROM or GRAPH
        }
    }

    private QueryExec execution(Query executed) {
        QueryExecBuilder builder = QueryExec.dataset(dataset).query(executed).context(budget.newContext());
        return builder.build();
    }

    private RowSet limited(RowSet rows) {
        List<Var> variables = rows.getResultVars();
        Iterator<Binding> counted = Iter.map(new Limited<>(rows), row -> SafeTerms.of(row, format));
        return RowSetStream.create(variables, counted);
    }

    private Graph constructed() {
        Graph graph = GraphFactory.createDefaultGraph();
        try (QueryExec execution = execution(query)) {
            Iterator<Triple> triples = new Limited<>(execution.constructTriples());
            while (triples.hasNext()) {
                graph.add(SafeTerms.of(triples.next(), format));
            }
        }
        return graph;
    }

    /** Evaluates DESCRIBE: the default graph's triples about each resource that the query names or finds. */
    private Graph described() {
        Set<Node> resources = new LinkedHashSet<>(query.getResultURIs());
        if (query.getQueryPattern() != null) {
            Query select = QueryFactory.create(query);
            select.setQuerySelectType();
            try (QueryExec execution = execution(select)) {
                RowSet rows = execution.select();
                List<Var> variables = rows.getResultVars();
                while (rows.hasNext()) {
                    Binding row = rows.next();
                    for (Var variable : variables) {
                        Node resource = row.get(variable);
                        if (resource != null && resources.add(resource)) {
                            budget.retainRow(3);
                        }
                    }
                }
            }
        }
        Graph graph = GraphFactory.createDefaultGraph();
        int[] count = new int[1];
        for (Node resource : resources) {
            Iterator<Triple> description = resource.isLiteral()
                    ? List.<Triple>of().iterator()
                    : dataset.getDefaultGraph().find(resource, Node.ANY, Node.ANY);
            while (description.hasNext()) {
                budget.step();
                checkRows(++count[0]);
                graph.add(SafeTerms.of(description.next(), format));
            }
        }
        return graph;
    }

    private void checkRows(int count) {
        if (count > config.rows()) {
            throw budget.fail(new InvalidArgument(
                    "query",
                    "result exceeds " + config.rows() + " rows; narrow the query or page with LIMIT and OFFSET"));
        }
    }

    /** An iterator that enforces the row limit. */
    private final class Limited<T> implements Iterator<T> {
        private final Iterator<T> all;
        private int count;

        Limited(Iterator<T> all) {
            this.all = all;
        }

        @Override
        public boolean hasNext() {
            return all.hasNext();
        }

        @Override
        public T next() {
            checkRows(++count);
            budget.step();
            return all.next();
        }
    }
}
