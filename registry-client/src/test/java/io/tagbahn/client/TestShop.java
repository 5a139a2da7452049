// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Payment providers that describe themselves by facts. */
public final class TestShop {

    public static final String NS = "https://shop.example/ns#";
    public static final MatchQuery PAYMENT = MatchQuery.parse(NS + "payment");
    public static final MatchQuery FAST_PAYMENT = MatchQuery.parse(NS + "fast-payment");

    public static final String FAST_RULE =
            "[fast: (?method :settlementDays ?days) le(?days, 2) -> (?method rdfs:subClassOf :fast-payment)]\n";

    /** Never ends once any subject has {@link #ENDLESS_TEXT} as its {@code :text}. */
    public static final String ENDLESS_RULE = "[(?a :text ?t) regex(?t, '(.*a){30}b') -> (?a :n 0)]\n";

    public static final String ENDLESS_TEXT = "\"" + "a".repeat(60) + "\"";

    private TestShop() {}

    public static byte[] utf8(String body) {
        return ("@prefix : <" + NS
                        + "> .\n@prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .\n@prefix owl: <http://www.w3.org/2002/07/owl#> .\n"
                        + body)
                .getBytes(StandardCharsets.UTF_8);
    }

    public static OntologyFile ontology(String more) {
        return new OntologyFile(
                new Iri("https://shop.example/ns"),
                RdfFormat.TURTLE,
                utf8(":card rdfs:subClassOf :payment . :fast-payment a owl:Class . " + more));
    }

    public static Reasoning rules(String more) {
        return Reasoning.rules("fast.rules", utf8(FAST_RULE + more));
    }

    /** Expands the terms {@code :name}, and a number at the end. */
    public static String fact(String text) {
        return text.replaceAll("(?<!\\S):([\\w-]+)", "<" + NS + "$1>")
                .replaceAll(" (\\d+)$", " \"$1\"^^<http://www.w3.org/2001/XMLSchema#integer>");
    }

    public static String[] provider(String name, int settlementDays) {
        return new String[] {fact(":" + name + " a :payment"), fact(":" + name + " :settlementDays " + settlementDays)};
    }

    /** Returns the tags of a description. */
    public static String[] offer(String name, int fee) {
        return describe(":" + name + " a :payment, :card ; :offers [ :fee " + fee + " ] .");
    }

    /** Returns the tags of a description that shares no property with an offer. */
    public static String[] priceList(String name, int prices) {
        return describe(IntStream.range(0, prices)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(", ", ":" + name + " a :price-list ; :price ", " .")));
    }

    /** Returns the tags of a description in Turtle. */
    public static String[] describe(String turtle) {
        return tagsOf(Description.read("offer.ttl", utf8(turtle)));
    }

    public static String[] describe(String turtle, String provider) {
        return tagsOf(Description.read("offer.ttl", utf8(turtle), provider));
    }

    private static String[] tagsOf(Description description) {
        return description.tags().stream().map(tag -> tag.spelling()).toArray(String[]::new);
    }

    public static SparqlSelector selector(String where) {
        return SparqlSelector.parse("PREFIX : <" + NS + "> SELECT ?provider " + where);
    }

    /** Selects the cheapest offers up to the fee {@code ?max}, which is 100 until it is bound again. */
    public static SparqlSelector cheapest(int limit) {
        return selector("{ ?provider a :payment ; :offers [ :fee ?fee ] FILTER (?fee <= ?max) } ORDER BY ?fee LIMIT "
                        + limit)
                .with("max", 100);
    }

    public static List<Integer> ports(SemanticAnswer answer) {
        return answer.instances().stream().map(Instance::port).sorted().toList();
    }
}
