// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/** A seeded generator of large, deep and aliased documents in every accepted format. */
final class LargeDocuments {

    static final String IRI = "https://large.example/ns";

    private static final String NS = IRI + "#";
    private static final String RDF = "http://www.w3.org/1999/02/22-rdf-syntax-ns#";
    private static final String RDFS = "http://www.w3.org/2000/01/rdf-schema#";
    private static final String SUBCLASS = RDFS + "subClassOf";
    private static final String LONG_NS = "https://large.example/" + "long/".repeat(1_500);

    private static final String YAML = "ontology: " + IRI + "\nconcepts:\n";
    private static final String TURTLE = "@prefix : <" + NS + "> . @prefix s: <" + RDFS + "> . @prefix r: <" + RDF
            + "> . @prefix o: <http://www.w3.org/2002/07/owl#> . @prefix k: <http://www.w3.org/2004/02/skos/core#> .\n";
    private static final String XML = "<r:RDF xmlns:r='" + RDF + "' xmlns:s='" + RDFS + "'>\n";
    private static final String TERMS = "\"e\":\"" + NS + "\",\"is\":{\"@id\":\"" + SUBCLASS + "\",\"@type\":\"@id\"}";
    private static final String JSON_LD = "{\"@context\":{" + TERMS + "},";

    private final RandomGenerator random;
    private final int chars;

    /** @param chars the approximate length of each document */
    LargeDocuments(RandomGenerator random, int chars) {
        this.random = random;
        this.chars = chars;
    }

    /** Generates a document when it is needed. */
    @FunctionalInterface
    interface Shape {
        String text();

        default byte[] bytes() {
            return text().getBytes(StandardCharsets.UTF_8);
        }
    }

    /** Returns the same random tree of classes in each format, by name. */
    Map<String, Shape> trees() {
        Map<String, Shape> all = new LinkedHashMap<>();
        all.put("yaml", () -> fill(YAML + "  c0: {}\n", i -> "  c" + i + ": {is-a: c" + parent(i) + "}\n", ""));
        all.put(
                "json",
                () -> fill("{\"concepts\":{\"c0\":{}", i -> ",\"c" + i + "\":{\"is-a\":\"c" + parent(i) + "\"}", "}}"));
        all.put("turtle", () -> fill(TURTLE, this::turtleLink, ""));
        all.put("trig", () -> fill(TURTLE + ":g {\n", this::turtleLink, "}"));
        all.put("n-triples", () -> fill("", i -> triple(i) + " .\n", ""));
        all.put("n-quads", () -> fill("", i -> triple(i) + " <" + NS + "g" + i + "> .\n", ""));
        all.put("rdf/xml", () -> fill(XML, i -> xmlClass("#c" + i, "#c" + parent(i)), "</r:RDF>"));
        all.put(
                "trix",
                () -> fill(
                        "<TriX xmlns='http://www.w3.org/2004/03/trix/trix-1/'><graph>",
                        i -> "<triple>" + triple(i).replaceAll("<([^>]*)>", "<uri>$1</uri>") + "</triple>\n",
                        "</graph></TriX>"));
        all.put(
                "json-ld",
                () -> fill(
                        JSON_LD + "\"@graph\":[{}",
                        i -> ",{\"@id\":\"e:c" + i + "\",\"is\":\"e:c" + parent(i) + "\"}",
                        "]}"));
        all.put("rdf/json", () -> fill("{" + rdfJson(0, 1), i -> "," + rdfJson(i + 1, parent(i)), "}"));
        return all;
    }

    /** Returns documents that take much more memory or time than their size suggests, by name. */
    Map<String, Shape> extremes() {
        Map<String, Shape> all = new LinkedHashMap<>();
        addTaxonomies(all);
        addTurtle(all);
        addXml(all);
        addJsonLd(all);
        return all;
    }

    private void addTaxonomies(Map<String, Shape> all) {
        all.put("yaml shared list", () -> sharedServices(chars / 30, 900));
        all.put(
                "yaml merges",
                () -> fill(
                        YAML + "  c0: &d {" + repeat(3_000, i -> "k" + i + ": v, ") + "}\n",
                        i -> "  c" + i + ": {<<: *d}\n",
                        ""));
        all.put("yaml short values", () -> fill(YAML + "  c0: {tags: [a", i -> ",a", "]}\n"));
        all.put("yaml aliased iri", () -> fill(YAML + "  c0: {is-a: [&p '" + LONG_NS + "'", i -> ",*p", "]}\n"));
        all.put(
                "yaml long namespace",
                () -> fill("ontology: " + LONG_NS + "\nconcepts:\n  c0: {tags: [a", i -> ",t" + i, "]}\n"));
        all.put("yaml chain", () -> fill(YAML + "  c0:\n", i -> "  c" + i + ":\n    is-a: c" + (i - 1) + "\n", ""));
        all.put("yaml nesting", () -> fill(YAML + "  c0: ", i -> "[", ""));
        all.put("yaml long word", () -> fill(YAML + "  c0: {label: ", i -> "\u0436", "}\n"));
    }

    private void addTurtle(Map<String, Shape> all) {
        all.put(
                "turtle chain",
                () -> fill(
                        TURTLE,
                        i -> ":c" + i + " s:subClassOf :c" + (i - 1) + " ; o:disjointWith :c" + parent(i) + " .\n",
                        ""));
        all.put(
                "turtle dense",
                () -> fill(
                        TURTLE + ":p o:inverseOf :q",
                        i -> (i % 700 == 1 ? " . :c" + i / 700 + " o:sameAs " : ",") + ":" + i % 700,
                        "."));
        all.put("turtle wide", () -> fill(TURTLE + ":c k:narrower :d", i -> ",:" + Integer.toString(i, 36), "."));
        all.put("turtle blank nodes", () -> fill(TURTLE + ":c s:subClassOf []", i -> ",[]", "."));
        all.put("turtle list", () -> fill(TURTLE + ":c o:unionOf (", i -> " " + i, ")."));
        all.put(
                "turtle shared list",
                () -> fill(
                        TURTLE + "_:l r:first :a; r:rest (" + repeat(chars / 20, i -> " :m" + i) + ").",
                        i -> ":c" + i + " o:unionOf _:l.\n",
                        ""));
        all.put(
                "turtle labels",
                () -> fill(
                        TURTLE,
                        i -> ":c" + i + " a k:Concept; k:prefLabel '\u0436" + i + "'@ru, 'x'@en; k:altLabel 'a" + i
                                + "','b" + i + "'.\n",
                        ""));
        all.put("turtle datatypes", () -> fill(TURTLE + ":c :p 0", i -> ",''^^:t" + i, "."));
        all.put(
                "turtle equal hashes",
                () -> fill(
                        TURTLE,
                        i -> ":"
                                + Integer.toBinaryString(i | 1 << 20)
                                        .replace("0", "Aa")
                                        .replace("1", "BB") + " s:subClassOf :c.\n",
                        ""));
        all.put(
                "turtle long prefix",
                () -> fill(TURTLE + "@prefix p: <" + LONG_NS + "> . :c :p :d", i -> ",p:" + i % 100, "."));
        all.put(
                "turtle many prefixes",
                () -> fill(TURTLE + "@base <" + LONG_NS + "> .", i -> "@prefix p" + i + ":<a>.", ":c :p :d."));
        all.put("turtle growing base", () -> fill(TURTLE, i -> "@base <a/>.", ":c :p :d."));
        all.put("turtle long literal", () -> fill(TURTLE + ":c :p '\u0436", i -> "text ", "'."));
        all.put("turtle long number", () -> fill(TURTLE + ":c :p 1", i -> "7", "."));
        all.put("turtle spaces in iri", () -> fill(TURTLE + ":c :p :d, <", i -> " ", ">."));
        all.put("turtle long iri", () -> fill(TURTLE + ":c :p :d, <", i -> "\u0436", ">."));
        all.put("turtle xml literal", () -> fill(TURTLE + ":c :p '", i -> "<a/>", "'^^r:XMLLiteral."));
        all.put(
                "turtle nesting",
                () -> fill(TURTLE, i -> ":c :p " + "[:p ".repeat(240) + "1" + "]".repeat(240) + ".\n", ""));
    }

    private void addXml(Map<String, Shape> all) {
        String entity = "<!DOCTYPE r:RDF [<!ENTITY e '" + NS + "'><!ENTITY q '" + "\"".repeat(20) + "'>]>" + XML;
        String literal =
                XML + "<s:Class r:about='#c' xmlns:n='urn:" + "n".repeat(900) + "'><s:comment r:parseType='Literal'>";
        all.put("xml entities", () -> fill(entity, i -> xmlClass("&e;c" + i, "&e;c" + parent(i)), "</r:RDF>"));
        all.put("xml long attribute", () -> fill(entity + "<s:Class s:label='", i -> "&q;", "'/></r:RDF>"));
        all.put(
                "xml nested entities",
                () -> fill(
                        "<!DOCTYPE r:RDF [<!ENTITY e0 'text'>"
                                + repeat(30, i -> "<!ENTITY e" + i + " '" + ("&e" + (i - 1) + ";").repeat(9) + "'>")
                                + "]>" + XML,
                        i -> " ",
                        "<s:Class s:label='&e30;'/></r:RDF>"));
        all.put(
                "xml many entities",
                () -> fill("<!DOCTYPE r:RDF [", i -> "<!ENTITY e" + i + " ''>", "]>" + XML + "<s:Class/></r:RDF>"));
        all.put("xml literal", () -> fill(literal, i -> "<n:a/>", "</s:comment></s:Class></r:RDF>"));
        all.put("xml bases", () -> fill(XML, i -> "<s:Class xml:base='b" + i + "/' r:ID='c'/>", "</r:RDF>"));
        all.put(
                "xml long base",
                () -> fill(
                        XML.replace(">", " xml:base='" + LONG_NS + "'>"),
                        i -> "<s:Class r:ID='c" + i + "'/>" + " ".repeat(900),
                        "</r:RDF>"));
        all.put("xml ids", () -> fill(XML, i -> "<s:C" + i + " r:ID='c" + i + "'/>", "</r:RDF>"));
    }

    private void addJsonLd(Map<String, Shape> all) {
        String large = "{\"@context\":{" + TERMS + repeat(chars / 100, i -> ",\"t" + i + "\":\"e:t\"") + "},";
        all.put("json-ld wide", () -> fill(JSON_LD + "\"@id\":\"e:c\",\"is\":[\"e:d\"", i -> ",\"e:" + i + "\"", "]}"));
        all.put(
                "json-ld repeated node",
                () -> fill(JSON_LD + "\"@graph\":[{}", i -> ",{\"@id\":\"e:c\",\"e:p\":" + i + "}", "]}"));
        all.put("json-ld list", () -> fill(JSON_LD + "\"e:p\":{\"@list\":[0", i -> ",1", "]}}"));
        all.put("json-ld small nodes", () -> fill(JSON_LD + "\"@graph\":[{}", i -> ",{\"e:p\":{\"e:p\":{}}}", "]}"));
        all.put("json-ld contexts", () -> fill(large + "\"@graph\":[{}", i -> ",{\"@context\":{},\"t1\":1}", "]}"));
        all.put(
                "json-ld growing base",
                () -> fill(
                        "{\"@context\":[{" + TERMS + "}" + repeat(500, i -> ",{\"@base\":\"" + "b".repeat(99) + "/\"}")
                                + "],\"@graph\":[{}",
                        i -> ",{\"@id\":\"c" + i + "\",\"is\":\"c\"}",
                        "]}"));
        all.put("json-ld spaces", () -> fill(JSON_LD + "\"e:p\":\"", i -> " ", "\"}"));
        all.put(
                "json-ld exponents",
                () -> fill(JSON_LD + "\"@graph\":[{}", i -> ",{\"e:p\":1e999999999,\"e:q\":1e-999999999}", "]}"));
    }

    /** Returns a taxonomy whose concepts all have one anchored list of services. */
    static String sharedServices(int concepts, int services) {
        return YAML + "  concept-0: {services: &all [" + repeat(services, i -> "service-" + i + ", ") + "]}\n"
                + repeat(concepts - 1, i -> "  concept-" + i + ": {services: *all}\n");
    }

    private int parent(int child) {
        return random.nextInt(child);
    }

    private String turtleLink(int child) {
        return ":c" + child + " s:subClassOf :c" + parent(child) + " .\n";
    }

    private String triple(int child) {
        return "<" + NS + "c" + child + "> <" + SUBCLASS + "> <" + NS + "c" + parent(child) + ">";
    }

    private static String xmlClass(String child, String parent) {
        return "<s:Class r:about='" + child + "'><s:subClassOf r:resource='" + parent + "'/></s:Class>\n";
    }

    private static String rdfJson(int child, int parent) {
        return "\"" + NS + "c" + child + "\":{\"" + SUBCLASS + "\":[{\"type\":\"uri\",\"value\":\"" + NS + "c" + parent
                + "\"}]}";
    }

    /** Adds parts, numbered from 1, until they have the wanted length together. */
    private String fill(String head, IntFunction<String> part, String tail) {
        StringBuilder text = new StringBuilder(head);
        for (int i = 1; text.length() < head.length() + chars; i++) {
            text.append(part.apply(i));
        }
        return text.append(tail).toString();
    }

    static String repeat(int count, IntFunction<String> part) {
        StringBuilder text = new StringBuilder();
        for (int i = 1; i <= count; i++) {
            text.append(part.apply(i));
        }
        return text.toString();
    }
}
