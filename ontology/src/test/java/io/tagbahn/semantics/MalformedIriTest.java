// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A malformed IRI is reported with its line, however the document abbreviates it. */
class MalformedIriTest {

    private static final String RDFS = "http://www.w3.org/2000/01/rdf-schema#";
    private static final String IS_PAYMENT = " <" + RDFS + "subClassOf> <https://pay.example/Payment> .\n";
    private static final String SOUND = "<https://pay.example/Cash>" + IS_PAYMENT;
    private static final String LABELLED = "<https://pay.example/Gift Card> <" + RDFS + "label> \"Gift\" .\n";

    private static Ontology read(String document) {
        return new OntologyReader()
                .withIri(new Iri("https://pay.example/ns"))
                .read(document.getBytes(UTF_8))
                .ontology();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                SOUND + "<Gift Card>" + IS_PAYMENT,
                "<#a> <#label> \"Gift Card\" .\n<#Gift Card>" + IS_PAYMENT,
                SOUND + "<https://pay.example/old/../Gift Card>" + IS_PAYMENT,
                SOUND + "@prefix p: <https://pay.example/gift cards#> .\np:Card" + IS_PAYMENT,
                "# Only a label\n" + LABELLED,
                "<r:RDF xmlns:r='http://www.w3.org/1999/02/22-rdf-syntax-ns#' xmlns:s='" + RDFS + "'>\n"
                        + "<s:Class r:about='#Gift Card'/></r:RDF>",
                "{\"@context\": {\"p\": \"https://pay.example/\"},\n\"@id\": \"p:Gift Card\", \"@type\": \"p:Card\"}"
            })
    void refusalGivesTheLine(String document) {
        assertThatThrownBy(() -> read(document))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContainingAll("line 2, column ", "IRI");
    }

    @Test
    void warningAboutAnIgnoredTripleGivesTheLine() {
        assertThat(read(SOUND + SOUND + LABELLED).warnings())
                .singleElement()
                .asString()
                .startsWith("ignored a triple")
                .endsWith("(line 3, column 2)");
    }
}
