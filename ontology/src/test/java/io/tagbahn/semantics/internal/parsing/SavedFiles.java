// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import io.tagbahn.semantics.SourceFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.GZIPOutputStream;

/** One small ontology in every format: {@code Card} is a subclass of {@code Payment}. */
final class SavedFiles {

    static final String IRI = "https://pay.example/ns";
    static final String NS = IRI + "#";

    static final String PREFIXES = """
            @prefix : <https://pay.example/ns#> .
            @prefix owl: <http://www.w3.org/2002/07/owl#> .
            @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .
            @prefix skos: <http://www.w3.org/2004/02/skos/core#> .
            """;
    static final String TRIPLES = """
            <https://pay.example/ns> a owl:Ontology .
            :Card rdfs:subClassOf :Payment ; rdfs:label "Carte de crédit"@fr . # a comment
            """;

    private static final String LINES = """
            <https://pay.example/ns> <http://www.w3.org/1999/02/22-rdf-syntax-ns#type> <http://www.w3.org/2002/07/owl#Ontology> .
            <https://pay.example/ns#Card> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <https://pay.example/ns#Payment>%1$s .
            <https://pay.example/ns#Card> <http://www.w3.org/2000/01/rdf-schema#label> "Carte de crédit"@fr%1$s .
            """;

    private static final String TRIX = """
            <TriX xmlns="http://www.w3.org/2004/03/trix/trix-1/"><graph>
            <triple><uri>https://pay.example/ns</uri><uri>http://www.w3.org/1999/02/22-rdf-syntax-ns#type</uri>
              <uri>http://www.w3.org/2002/07/owl#Ontology</uri></triple>
            <triple><uri>https://pay.example/ns#Card</uri><uri>http://www.w3.org/2000/01/rdf-schema#subClassOf</uri>
              <uri>https://pay.example/ns#Payment</uri></triple>
            <triple><uri>https://pay.example/ns#Card</uri><uri>http://www.w3.org/2000/01/rdf-schema#label</uri>
              <plainLiteral xml:lang="fr">Carte de crédit</plainLiteral></triple>
            </graph></TriX>
            """;

    private static final String RDF_JSON = """
            {"https://pay.example/ns": {"http://www.w3.org/1999/02/22-rdf-syntax-ns#type":
               [{"type": "uri", "value": "http://www.w3.org/2002/07/owl#Ontology"}]},
             "https://pay.example/ns#Card": {
               "http://www.w3.org/2000/01/rdf-schema#subClassOf": [{"type": "uri", "value": "https://pay.example/ns#Payment"}],
               "http://www.w3.org/2000/01/rdf-schema#label": [{"type": "literal", "value": "Carte de crédit", "lang": "fr"}]}}
            """;

    private SavedFiles() {}

    static String in(SourceFormat format) {
        return switch (format) {
            case TURTLE, N3 -> turtle("");
            case TRIG -> PREFIXES + "<" + IRI + "> {\n" + TRIPLES + "}\n";
            case N_TRIPLES -> LINES.formatted("");
            case N_QUADS -> LINES.formatted(" <" + IRI + ">");
            case RDF_XML -> xml("");
            case JSON_LD -> jsonLd("");
            case TRIX -> TRIX;
            case RDF_JSON -> RDF_JSON;
        };
    }

    /** @param more statements to append */
    static String turtle(String more) {
        return PREFIXES + TRIPLES + more;
    }

    /** @param more property elements of {@code Card} */
    static String xml(String more) {
        return """
                <?xml version="1.0" encoding="UTF-8"?>
                <rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#" xmlns:owl="http://www.w3.org/2002/07/owl#"
                    xmlns:rdfs="http://www.w3.org/2000/01/rdf-schema#" xml:base="https://pay.example/ns">
                  <owl:Ontology rdf:about=""/>
                  <rdf:Description rdf:about="#Card">
                    <rdfs:subClassOf rdf:resource="#Payment"/><rdfs:label xml:lang="fr">Carte de crédit</rdfs:label>%s
                  </rdf:Description>
                </rdf:RDF>
                """.formatted(more);
    }

    /** @param more node objects, each after a comma */
    static String jsonLd(String more) {
        return """
                {"@context": {"p": "https://pay.example/ns#", "owl": "http://www.w3.org/2002/07/owl#",
                              "rdfs": "http://www.w3.org/2000/01/rdf-schema#"},
                 "@graph": [{"@id": "https://pay.example/ns", "@type": "owl:Ontology"},
                   {"@id": "p:Card", "rdfs:subClassOf": {"@id": "p:Payment"},
                    "rdfs:label": {"@value": "Carte de crédit", "@language": "fr"}}%s]}
                """.formatted(more);
    }

    static byte[] gzip(byte[] bytes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
            gzip.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
