// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.query.Query;
import org.apache.jena.query.QueryFactory;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.rdf.model.RDFList;
import org.apache.jena.riot.Lang;
import org.apache.jena.riot.RDFParser;
import org.apache.jena.sparql.ARQConstants;
import org.apache.jena.sparql.algebra.optimize.RewriteFactory;
import org.apache.jena.sparql.exec.QueryExec;
import org.apache.jena.vocabulary.OWL;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;
import org.apache.jena.vocabulary.SKOS;

/**
 * Says which hosts a selector should choose, with bare Jena on the documents as they were written. Each host is judged on a graph of its
 * own: the ontologies, its statements, and those of other hosts that {@link OracleRivals} lets it see. ARQ runs without
 * its optimizer, and compares values as {@link OracleValues} tells it.
 */
public final class SelectorOracle {

    private static final Pattern TERM = Pattern.compile("(?<![\\w?]):[\\w-]+|<[^<>\\s]+>");
    private static final Node TYPE = RDF.Nodes.type;

    /** @param provider the name of its provider in the shop's namespace */
    public record Host(int port, String provider, boolean hasDescription, Graph statements) {

        /** Several providers share a service, and a provider may run in several. */
        public String service() {
            return "pay" + port % 7;
        }
    }

    private final Graph ontologies;
    private final Map<Node, Set<Node>> broader = new HashMap<>();
    private final List<Triple> inverses;

    public SelectorOracle(Graph ontologies) {
        this.ontologies = ontologies;
        this.inverses =
                ontologies.find(Node.ANY, OWL.inverseOf.asNode(), Node.ANY).toList();
        Model model = ModelFactory.createModelForGraph(ontologies);
        model.listStatements().forEach(axiom -> {
            Node subject = axiom.getSubject().asNode();
            Node object = axiom.getObject().asNode();
            if (Set.of(RDFS.subClassOf, RDFS.subPropertyOf, SKOS.broader).contains(axiom.getPredicate())) {
                place(subject, object);
            } else if (axiom.getPredicate().equals(SKOS.narrower)) {
                place(object, subject);
            } else if (Set.of(OWL.equivalentClass, OWL.equivalentProperty, OWL.sameAs, SKOS.exactMatch)
                    .contains(axiom.getPredicate())) {
                place(subject, object);
                place(object, subject);
            } else if (axiom.getPredicate().equals(OWL.unionOf)) {
                axiom.getObject().as(RDFList.class).iterator().forEach(member -> place(member.asNode(), subject));
            }
        });
    }

    public static Graph parse(String turtle) {
        return RDFParser.fromString(turtle, Lang.TURTLE).base(TestShop.NS).toGraph();
    }

    private void place(Node lower, Node upper) {
        broader.computeIfAbsent(withHttp(lower), first -> new HashSet<>()).add(withHttp(upper));
    }

    private static Node withHttp(Node term) {
        return term.isURI()
                ? NodeFactory.createURI(term.getURI().replace("https://schema.org/", "http://schema.org/"))
                : term;
    }

    private Set<Node> above(Node term) {
        Set<Node> found = new HashSet<>(Set.of(withHttp(term)));
        Deque<Node> pending = new ArrayDeque<>(found);
        while (!pending.isEmpty()) {
            broader.getOrDefault(pending.remove(), Set.of()).stream()
                    .filter(found::add)
                    .forEach(pending::add);
        }
        return found;
    }

    /** Equivalent terms are one term. */
    private Node nameOf(Node term) {
        return above(term).stream()
                .filter(other -> other.isURI() && above(other).contains(withHttp(term)))
                .max(Comparator.comparing(Node::getURI))
                .orElse(term);
    }

    private Graph graphOf(List<Triple> ofHosts) {
        List<Triple> stated = new ArrayList<>(ontologies.find().toList());
        stated.addAll(ofHosts);
        Graph entailed = ModelFactory.createDefaultModel().getGraph();
        stated.forEach(fact -> entail(fact, entailed));
        for (Triple axiom : inverses) {
            for (List<Node> pair : List.of(
                    List.of(axiom.getSubject(), axiom.getObject()), List.of(axiom.getObject(), axiom.getSubject()))) {
                entailed.find(Node.ANY, nameOf(pair.get(0)), Node.ANY)
                        .toList()
                        .forEach(fact ->
                                entail(Triple.create(fact.getObject(), pair.get(1), fact.getSubject()), entailed));
            }
        }
        return entailed;
    }

    private void entail(Triple fact, Graph entailed) {
        for (Node predicate : above(fact.getPredicate())) {
            for (Node object : predicate.equals(TYPE) ? above(fact.getObject()) : Set.of(fact.getObject())) {
                entailed.add(nameOf(fact.getSubject()), nameOf(predicate), OracleValues.oneForm(nameOf(object)));
            }
        }
    }

    /** Prepares the graph of each host, for any number of queries. */
    public Verdicts judge(Collection<Host> hosts, Set<Integer> drained) {
        OracleRivals rivals = new OracleRivals(List.copyOf(hosts), drained, this::nameOf);
        Map<Host, Graph> graphs = new HashMap<>();
        hosts.forEach(host -> graphs.put(host, graphOf(rivals.statementsFor(host))));
        return new Verdicts(graphs, rivals);
    }

    /** The graphs of some hosts. */
    public final class Verdicts {

        private final Map<Host, Graph> graphs;
        private final OracleRivals rivals;
        private final Graph live;
        private final Map<String, Map<Integer, Double>> answers = new HashMap<>();
        private final Map<String, Query> queries = new HashMap<>();

        private Verdicts(Map<Host, Graph> graphs, OracleRivals rivals) {
            this.graphs = graphs;
            this.rivals = rivals;
            this.live = graphOf(rivals.liveStatements());
        }

        /**
         * Returns the qualifying hosts by port, each with its lowest {@code ?fee}. A fee that is no number is infinite.
         *
         * @param where a group of patterns, with values in place of its parameters
         */
        public Map<Integer, Double> fees(String where) {
            return new TreeMap<>(answers.computeIfAbsent(where, this::findFees));
        }

        private Map<Integer, Double> findFees(String where) {
            Predicate<Triple> isDrained = rivals.comparedBy(where).and(triple -> !live.contains(triple));
            Map<Host, Graph> seen = new HashMap<>(graphs);
            seen.replaceAll((_, graph) -> {
                if (graph.stream().noneMatch(isDrained)) {
                    return graph;
                }
                Graph rest = ModelFactory.createDefaultModel().getGraph();
                graph.find().filterDrop(isDrained).forEach(rest::add);
                return rest;
            });
            Map<List<Object>, List<Node>> ofRivals = new HashMap<>();
            BiFunction<Host, String, List<Node>> values = (rival, patterns) -> ofRivals.computeIfAbsent(
                    List.of(rival, patterns),
                    _ -> QueryExec.graph(seen.get(rival)).query(queryOf(patterns)).select().stream()
                            .map(row -> row.get("value"))
                            .toList());
            Map<Integer, Double> fees = new TreeMap<>();
            seen.forEach((host, graph) -> addFees(host, graph, rivals.withRivalsOf(host, where, values), fees));
            return fees;
        }

        private Query queryOf(String where) {
            return QueryFactory.create("PREFIX : <" + TestShop.NS + "> SELECT * "
                    + TERM.matcher(where)
                            .replaceAll(term -> Matcher.quoteReplacement("<" + rename(term.group()) + ">")));
        }

        private void addFees(Host host, Graph graph, String where, Map<Integer, Double> fees) {
            Node provider = rename(":" + host.provider());
            try (QueryExec execution = QueryExec.graph(graph)
                    .query(queries.computeIfAbsent(where, this::queryOf))
                    .set(ARQConstants.sysOptimizerFactory, (RewriteFactory) _ -> OracleValues::rewrite)
                    .build()) {
                execution.select().forEachRemaining(row -> {
                    if (provider.equals(row.get("provider"))) {
                        fees.merge(host.port(), valueOf(Optional.ofNullable(row.get("fee"))), Math::min);
                    }
                });
            }
        }
    }

    private Node rename(String term) {
        return nameOf(NodeFactory.createURI(
                term.startsWith("<") ? term.substring(1, term.length() - 1) : TestShop.NS + term.substring(1)));
    }

    private static double valueOf(Optional<Node> fee) {
        return fee.flatMap(OracleValues::numberOf).map(BigDecimal::doubleValue).orElse(Double.POSITIVE_INFINITY);
    }
}
