// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.StorableOntology;
import io.tagbahn.semantics.internal.sparql.CheckedQuery;
import io.tagbahn.semantics.internal.syntax.BaseIri;
import io.tagbahn.semantics.internal.syntax.ParseMeter;
import io.tagbahn.semantics.internal.syntax.StoredXml;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.sparql.exec.QueryExec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes store documents as text, so a newer parser must read them as the released one did. */
final class StoredDocumentsTest {

    private static final String XML =
            "<r:RDF xmlns:r='http://www.w3.org/1999/02/22-rdf-syntax-ns#'><r:Description r:about='urn:card'>";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "urn:acme:shop/v1 | TURTLE | <urn:acme:card> a <x:C> . | urn:acme:card",
                "tag:e.org,2020:a/b | TURTLE | <tag:e.org,2020:card> a <x:C> . | tag:e.org,2020:card",
                "urn:acme:/shop | JSON_LD | {\"@id\": \"#card\", \"@type\": \"x:C\"} | urn:acme:/shop#card",
                "urn:shop | RDF_XML | " + XML + "<r:type r:resource='x:C'> </r:type></r:Description></r:RDF> | urn:card"
            })
    void documentKeepsItsMeaning(String base, RdfFormat format, String document, String subject) {
        Ontology ontology = new OntologyParser().parse(new Iri(base), format, document.getBytes(UTF_8));

        assertThat(ontology.graph().stream().map(triple -> triple.getSubject() + " " + triple.getObject()))
                .containsExactly(subject + " x:C");
    }

    /** A document that the release refuses must be refused too, or its nodes could not read what a newer one stores. */
    @Test
    @Tag("extended")
    void generatedDocumentsAreReadAsTheReleaseReadsThem() throws IOException {
        List<String> released;
        try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream("released-documents.txt"))) {
            released = new String(in.readAllBytes(), UTF_8).lines().toList();
        }

        assertThat(released).hasSize(3000);
        for (int number = 0; number < released.size(); number++) {
            DocumentCorpus.Document document = DocumentCorpus.document(number);
            assertThat(document.checksums())
                    .as(() -> document + " is read as " + document.readings())
                    .isEqualTo(released.get(number));
        }
    }

    @ParameterizedTest
    @CsvSource({"https://e.org/a//, https://e.org/a//", "urn:acme:card, urn:acme:card", "card, urn:acme:shop/card"})
    void queryNamesTheTermsThatADocumentNames(String written, String iri) {
        String triple = "<" + written + "> a <x:C>";
        String base = "BASE <urn:acme:shop/v1> ";
        Ontology ontology =
                new OntologyParser().parse(new Iri("x:o"), RdfFormat.TURTLE, (base + triple + " .").getBytes(UTF_8));

        assertThat(ontology.graph().find().next().getSubject().getURI()).isEqualTo(iri);
        assertThat(QueryExec.graph(ontology.graph())
                        .query(CheckedQuery.parse(base + "ASK { " + triple + " }"))
                        .ask())
                .isTrue();
    }

    @Test
    void errorInARewrittenDocumentNamesItsLine() {
        String document =
                XML + "\n<r:type\nr:resource='https://e.org/a//'> </r:type>\n<r:li r:resource='x:a' r:nodeID='n'/>"
                        + "</r:Description></r:RDF>";

        assertThatThrownBy(() ->
                        new OntologyParser().parse(new Iri("urn:shop"), RdfFormat.RDF_XML, document.getBytes(UTF_8)))
                .hasMessageContaining("line 4")
                .hasMessageNotContaining("alias");
    }

    @Test
    void rewrittenDocumentWithManyIdsFitsInASmallHeap() {
        String classes = IntStream.range(0, 1000)
                .mapToObj(number -> "<r:Bag r:ID='c" + number + "'/>")
                .collect(Collectors.joining());
        String document = XML + "<r:type r:resource='x:C'> </r:type></r:Description>" + classes + "</r:RDF>";
        AtomicLong charged = new AtomicLong();

        Ontology ontology = new OntologyParser()
                .parse(
                        new Iri("https://e.org/shop"),
                        RdfFormat.RDF_XML,
                        document.getBytes(UTF_8),
                        List.of(),
                        new ParseMeter(charged::addAndGet, _ -> {}));

        assertThat(ontology.graph().contains(NodeFactory.createURI("https://e.org/shop#c999"), Node.ANY, Node.ANY))
                .isTrue();
        assertThat(charged).hasValueLessThan(5_000_000);
    }

    @Test
    void rewritingDoesNotInflateText() {
        String text = "\">".repeat(1000);
        String document = XML + "<r:type r:resource='x:C'> </r:type><r:value>" + text + "]]&gt;</r:value>"
                + "</r:Description></r:RDF>";

        StoredXml xml = new StoredXml(document, BaseIri.of("urn:shop"), ParseMeter.unlimited());

        assertThat(xml.text()).contains(text + "]]&#62;");
    }

    @Test
    void jenaNeverResolvesAnOverlongReference() {
        String document = XML.replace("urn:card", "../".repeat(3000)) + "</r:Description></r:RDF>";

        StoredXml xml = new StoredXml(document, BaseIri.of("https://e.org/shop/v1"), ParseMeter.unlimited());

        assertThat(xml.text()).doesNotContain("../");
    }

    @Test
    void versionInNTriplesIsRefusedAsTheReleaseRefusesIt() {
        byte[] document = "VERSION \"1.2\"\n<x:a> <x:p> <x:b> .\n".getBytes(UTF_8);

        assertThatThrownBy(() -> new OntologyParser().parse(new Iri("urn:shop"), RdfFormat.N_TRIPLES, document))
                .hasMessageContaining("VERSION");
    }

    /** RDF/XML is stored in the encoding of its file, and a restore uploads it again. */
    @ParameterizedTest
    @ValueSource(
            strings = {"UTF-8", "UTF-16", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE", "ISO-8859-1", "windows-1252"})
    void storedXmlCanBeUploadedAgain(String encoding) {
        Iri iri = new Iri("urn:shop");
        byte[] document = ("<?xml version='1.0' encoding='" + encoding + "'?>" + XML
                        + "<r:value>café</r:value></r:Description></r:RDF>")
                .getBytes(Charset.forName(encoding));
        Ontology stored = new OntologyParser().parse(iri, RdfFormat.RDF_XML, document);

        StorableOntology restored = new OntologyReader().withIri(iri).read(document);

        assertThat(restored.document()).isEqualTo(document);
        assertThat(restored.ontology().graph().find().toList())
                .isEqualTo(stored.graph().find().toList());
    }
}
