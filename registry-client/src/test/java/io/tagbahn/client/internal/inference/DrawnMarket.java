// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import static io.tagbahn.client.TestShop.NS;

import io.tagbahn.client.SelectorOracle;
import io.tagbahn.client.TestShop;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.riot.out.NodeFmtLib;

/** Draws the ontologies, the hosts and the queries of a market of payment providers. */
final class DrawnMarket {

    private static final String PREFIXES = """
            @prefix : <%s> . @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .
            @prefix owl: <http://www.w3.org/2002/07/owl#> . @prefix skos: <http://www.w3.org/2004/02/skos/core#> .
            """.formatted(NS);

    private static final String TAXONOMY = """
            ontology: https://shop.example/ns
            concepts:
              payment: {}
              card: {is-a: payment}
              web-payment: {is-a: payment, same-as: 'schema:PaymentService'}
              EUR: {was: EURO}
            """;

    /** What the taxonomy says. */
    private static final String TAXONOMY_AXIOMS = """
            :card rdfs:subClassOf :payment . :EURO owl:equivalentClass :EUR .
            :web-payment rdfs:subClassOf :payment ; owl:equivalentClass <https://schema.org/PaymentService> .
            """;

    record Host(SelectorOracle.Host written, List<String> tags, String text) {}

    private final Random random;
    private final String operations;

    /** Replicas have one document, and so the same blank nodes. */
    private final Map<String, Graph> documents = new HashMap<>();

    DrawnMarket(Random random) {
        this.random = random;
        this.operations = String.join(
                "\n",
                pick(
                        ":wallet owl:equivalentClass :payment .",
                        ":wallet owl:sameAs :card .",
                        ":wallet skos:broader :payment .",
                        ":card skos:narrower :wallet .",
                        ":payment owl:equivalentClass [ owl:unionOf (:wallet :card) ] .",
                        ""),
                pick(":price owl:equivalentProperty :fee .", ":price rdfs:subPropertyOf :fee .", ""),
                pick(":offeredBy owl:inverseOf :offers .", ""),
                pick(provider() + " :suspended true .", ""),
                pick(":audit :blocks " + provider() + " .", ""),
                pick(provider() + " a :card ; :days 2 .", ":offer0 :currency :USD .", ":EUR :zone :EU .", ""));
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String provider() {
        return ":p" + random.nextInt(4);
    }

    List<Ontology> ontologies() {
        return Stream.of(TAXONOMY, PREFIXES + "<https://shop.example/operations> a owl:Ontology .\n" + operations)
                .map(text -> new OntologyReader()
                        .read(text.getBytes(StandardCharsets.UTF_8))
                        .ontology())
                .toList();
    }

    SelectorOracle oracle() {
        return new SelectorOracle(SelectorOracle.parse(PREFIXES + TAXONOMY_AXIOMS + operations));
    }

    Host host(int port) {
        String provider = provider();
        int kind = random.nextInt(8);
        boolean isDescribed = kind < 5;
        String offer = pick(":offer0", ":offer0", ":offer1", isDescribed ? "_:offer" : provider + "-offer");
        List<String> facts = new ArrayList<>(List.of(
                provider + " a "
                        + pick(
                                ":card",
                                ":card",
                                ":payment",
                                ":wallet",
                                "<http://schema.org/PaymentService>",
                                ":refund"),
                random.nextInt(6) == 0 ? offer + " :offeredBy " + provider : provider + " :offers " + offer));
        if (random.nextInt(6) > 0 || offer.startsWith("_")) {
            facts.add(offer + " :currency " + pick(":EUR", ":EUR", ":EURO", ":USD"));
            facts.add(offer
                    + pick(" :fee ", " :fee ", " :price ")
                    + pick("0.1", "0.5", "0.9", "2", "11", "'10.00'", "'9.00'", "'free'"));
        }
        for (String optional : List.of(
                provider + " :days " + pick("1", "3", "9"),
                provider + " :days 1",
                provider + " :via :bank",
                pick(provider + " :suspended true", provider + " :partner " + provider()),
                pick(":bank :zone :EU", ":bank :zone :US", ":bank :note 'x'"))) {
            if (random.nextInt(3) == 0) {
                facts.add(optional);
            }
        }
        // The description of a provider may come with further plain tags.
        String described = isDescribed ? String.join(" .\n", facts) + " ." : "";
        String plain = !isDescribed
                ? String.join(" .\n", facts) + " ."
                : kind == 0
                        ? pick(
                                provider + " :days 2 .",
                                provider() + " :suspended true .",
                                ":offer0 :fee 0.3 .",
                                ":EUR :zone :US .")
                        : "";
        List<String> tags = new ArrayList<>();
        if (isDescribed) {
            tags.addAll(List.of(TestShop.describe(described, provider)));
        }
        document(plain)
                .find()
                .forEach(fact ->
                        tags.add(NodeFmtLib.strNodesNT(fact.getSubject(), fact.getPredicate(), fact.getObject())));
        Graph statements = SelectorOracle.parse("");
        Stream.of(described, plain).forEach(text -> document(text).find().forEach(statements::add));
        return new Host(
                new SelectorOracle.Host(port, provider.substring(1), isDescribed, statements),
                tags,
                ("described: " + described + " plain: " + plain).replace('\n', ' '));
    }

    static Host replica(Host host, int port) {
        return new Host(
                new SelectorOracle.Host(
                        port,
                        host.written().provider(),
                        host.written().hasDescription(),
                        host.written().statements()),
                host.tags(),
                host.text());
    }

    private Graph document(String turtle) {
        return documents.computeIfAbsent(turtle, first -> SelectorOracle.parse(PREFIXES + turtle));
    }

    /** Returns a group of patterns that binds {@code ?fee}, and has the parameters {@code ?currency} and {@code ?other}. */
    String where() {
        StringBuilder where = new StringBuilder("{ ");
        where.append(pick(
                "?provider a :payment ; :offers [ :currency ?currency ; :fee ?fee ] .",
                "?provider a :payment ; :offers ?o . ?o :fee ?fee ; :currency ?c FILTER (?c = ?currency)",
                "?o :currency ?currency ; :fee ?fee ; :offeredBy ?provider .",
                "?provider a <https://schema.org/PaymentService> ; :offers/:fee ?fee ; :offers/:currency ?currency .",
                "?provider :offers [ :currency ?currency ; :fee ?fee ] ."));
        for (int part = random.nextInt(3); part > 0; part--) {
            where.append(' ').append(condition(part));
        }
        return where + pick(" FILTER (?provider != ?other) }", " FILTER (?provider NOT IN (?other, :p9)) }");
    }

    private String condition(int part) {
        return pick(
                        "FILTER NOT EXISTS { ?provider :suspended true }",
                        "MINUS { ?provider :suspended true }",
                        "FILTER NOT EXISTS { :audit :blocks ?provider }",
                        "{ ?x# :days ?y# BIND (?x# AS ?provider) }",
                        "{ VALUES ?x# { 1 } MINUS { ?provider :days ?x# } }",
                        "FILTER EXISTS { ?provider a ?x# VALUES ?x# { <https://schema.org/PaymentService> :wallet } }",
                        "FILTER NOT EXISTS { ?provider :offers/!(:currency|:price) 2 }",
                        "FILTER (?provider != " + provider() + ")",
                        "VALUES ?provider { :p0 :p1 :p2 }",
                        "VALUES (?provider ?x#) { (:p0 1) (UNDEF 3) } ?provider :days ?x# .",
                        "?provider :days ?x# FILTER (?x# <= 2)",
                        "OPTIONAL { ?provider :days ?x# } FILTER (!BOUND(?x#) || ?x# > 2)",
                        "OPTIONAL { ?provider :days ?x# } BIND (?x# * 2 AS ?y#) FILTER (COALESCE(?y#, 0) < 5)",
                        "{ ?provider :via/:zone :EU } UNION { ?provider :days 1 }",
                        "FILTER NOT EXISTS { ?provider :partner [ :days 1 ] }",
                        "FILTER NOT EXISTS { [] :days ?x# . ?provider :days ?y# FILTER (?x# < ?y#) }",
                        "FILTER EXISTS { ?provider :offers/:currency/:zone :EU }",
                        "{ SELECT ?provider { ?provider :days ?x# } ORDER BY ?x# ?provider LIMIT 2 }",
                        "{ SELECT DISTINCT ?provider { ?provider a :payment } ORDER BY ?provider LIMIT 2 }",
                        "{ SELECT ?provider { ?provider :days ?x# } GROUP BY ?provider HAVING (COUNT(*) = 1) }",
                        "{ SELECT (MAX(?x#) AS ?y#) { [] :days ?x# } } ?provider :days ?z# FILTER (?z# < ?y#)")
                .replace("#", Integer.toString(part));
    }

    String currency() {
        return pick(":EUR", ":EURO", ":USD");
    }

    @Override
    public String toString() {
        return operations;
    }
}
