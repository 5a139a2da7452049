// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.RdfFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes store documents as text, so a newer parser must read them as the released one did. Jena 6.0 to 6.4 do not. */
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
}
