// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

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
import org.apache.jena.vocabulary.XSD;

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

    private static final String VERSION_OF = "<http://www.w3.org/ns/prov#specializationOf>";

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

    private String fee() {
        return random.nextInt(8) == 0 ? "'free'" : number(pick("0.1", "0.5", "0.9", "2", "9", "10", "11"));
    }

    /** Spells a number with any type, or as a string. */
    private String number(String digits) {
        String padded = digits + (digits.contains(".") ? "0" : ".00");
        return pick(
                digits,
                padded,
                "0" + digits,
                digits + "e0",
                typed(padded, "float"),
                typed(digits, digits.contains(".") ? "decimal" : "int"),
                "'" + digits + "'",
                "'" + padded + "'");
    }

    /** Draws a date or a time around one midnight, with or without a zone. */
    private String time() {
        String day = pick("2030-01-01", "2030-01-02");
        String zone = pick("", "", "Z", "+02:00", "-11:00");
        return random.nextBoolean()
                ? typed(day + zone, "date")
                : typed(day + pick("T00:00:00", "T02:00:00.0", "T23:00:00") + zone, "dateTime");
    }

    private static String typed(String text, String type) {
        return "'" + text + "'^^<" + XSD.NS + type + ">";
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
        if (random.nextInt(5) == 0) {
            return new DrawnRivals(random).auditor(port);
        }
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
            facts.add(offer + pick(" :fee ", " :fee ", " :price ") + fee());
        }
        for (String optional : List.of(
                provider + " :days " + number(pick("1", "3", "10")),
                provider + " :days " + number("1"),
                provider + " :until " + time(),
                provider + " :until " + time(),
                provider + " :via :bank",
                pick(provider + " :suspended true", provider + " :partner " + provider()),
                pick(":bank :zone :EU", ":bank :zone :US", ":bank :note 'x'"))) {
            if (random.nextInt(3) == 0) {
                facts.add(optional);
            }
        }
        if (isDescribed) {
            facts.add(provider + " :flatFee " + fee() + " ; :upTo " + amount());
        }
        facts.addAll(DrawnDoubts.facts(random, provider));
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
        if (isDescribed) {
            document(provider + " " + VERSION_OF + " " + provider + " .").find().forEach(statements::add);
        }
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
        where.append(' ').append(random.nextInt(3) == 0 ? DrawnDoubts.condition(random) : "");
        return where + pick(" FILTER (?provider != ?other) }", " FILTER (?provider NOT IN (?other, :p9)) }");
    }

    /** Returns a group of patterns that asks about versions, binds {@code ?fee}, and has the parameter {@code ?amount}. */
    String whereAboutVersions() {
        return "{ ?provider " + VERSION_OF + " ?name ; :flatFee ?fee ; :upTo ?max FILTER ("
                + pick(
                                "?provider = # || ?amount <= ?max",
                                "# != ?provider && ?amount > 0 || ?amount = ?max",
                                "?provider IN (#, :p9) || ?amount <= ?max",
                                "?provider NOT IN (#, ?amount)")
                        .replace("#", provider())
                + ") }";
    }

    /** Returns a group of patterns that computes {@code ?fee} from the parameter {@code ?amount}. */
    String whereWithCalculation() {
        String fee = pick(
                "?flat + ?max * ?amount",
                "COALESCE(?flat * ?amount, ?days, 50)",
                "IF(?provider = " + provider() + ", 0, ?flat) + ?amount",
                "IF(?amount <= ?max, ?flat, ?flat * 2) + COALESCE(?days, 0)");
        return "{ ?provider :flatFee ?flat ; :upTo ?max " + pick(". ", "; " + VERSION_OF + " ?name ")
                + pick("", "OPTIONAL { ?provider :days ?days } ")
                + "BIND (" + fee + " AS ?fee) "
                + pick("", "?provider a :payment ", "OPTIONAL { ?provider :days ?days } ")
                + pick("", "FILTER (?fee < 11) ", "FILTER (?amount * 2 > ?max) ")
                + "}";
    }

    private String conditionOnValues() {
        String operator = pick(" < ", " <= ", " = ", " != ", " >= ", " > ");
        String days = number(pick("1", "3"));
        return pick(
                "?provider :days " + days + " .",
                "?provider :days ?x# VALUES ?x# { " + days + " " + number("10") + " }",
                "?provider :days ?x# FILTER (?x#" + operator + days + ")",
                "?provider :days ?x# FILTER (?x# * 0.5 + " + days + operator + "3.5)",
                "{ ?provider :days ?x# BIND (?x# / 1.0 AS ?y#) } { ?provider :days ?y# }",
                "FILTER (?fee" + operator + number(pick("0.1", "9")) + ")",
                "?provider :until " + time() + " .",
                "?provider :until ?x# FILTER (?x#" + operator + time() + ")",
                "FILTER NOT EXISTS { ?provider :until ?x# FILTER (?x#" + operator + time() + ") }",
                "{ SELECT ?provider { ?provider :days ?x# } GROUP BY ?provider HAVING (SUM(?x#) > 2) }",
                "{ SELECT ?provider { ?provider :offers [] OPTIONAL { ?provider :days ?x# } } ORDER BY ?x# ?provider LIMIT 2 }");
    }

    private String condition(int part) {
        if (random.nextInt(5) < 2) {
            return conditionOnValues().replaceAll("(?<=\\?[xy])#", Integer.toString(part));
        }
        if (random.nextInt(4) == 0) {
            return new DrawnRivals(random).condition().replace("#", Integer.toString(part));
        }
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

    String amount() {
        return number(pick("5", "20", "100"));
    }

    String currency() {
        return pick(":EUR", ":EURO", ":USD");
    }

    @Override
    public String toString() {
        return operations;
    }
}
