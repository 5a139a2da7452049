// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.internal.reasoning.TestFacts;
import io.tagbahn.semantics.internal.selection.FactGraph;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonLdDescriptionTest {

    private static final String SERVICE = """
            {'@context': %s, 'id': 'urn:acme', 'type': 'WebAPI', 'name': 'Acme', 'url': 'https://acme.example/',
             'dct:title': 'Pay', 'offers': {'price': 2, 'validFrom': '2030-01-01'}}
            """;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'https://schema.org'",
                "'https://schema.org/'",
                "'http://schema.org'",
                "'http://schema.org/'",
                "['https://schema.org', {'shop': 'https://shop.example/ns#'}]",
                "[{'@vocab': 'http://schema.org/'}, 'https://schema.org']",
                "{'@version': 1.1, '@import': 'https://schema.org'}"
            })
    void contextOfSchemaOrgIsBuiltIn(String context) {
        Description description = read(SERVICE.formatted(context));

        assertThat(description.warnings()).isEmpty();
        assertThat(description.tags()).isEqualTo(read("""
            PREFIX s: <http://schema.org/>
            <urn:acme> a s:WebAPI ; s:name 'Acme' ; s:url <https://acme.example/> ;
                <http://purl.org/dc/terms/title> 'Pay' ; s:offers [ s:price 2 ; s:validFrom '2030-01-01'^^s:Date ] .
            """).tags());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ['https://schema.org', {'@vocab': 'urn:shop:'}]          | line 1: another @vocab
            ['https://schema.org', {'@vocab': null}]                 | line 1: another @vocab
            {'@import': 'https://schema.org', '@vocab': 'urn:shop:'} | line 1: another @vocab
            'https://schema.org/docs/jsonldcontext.json'             | which is built in
            ['https://schema.org', 'https://schema.org.example']     | copy it into @context
            """)
    void contextThatWouldBeMisreadIsRefused(String context, String error) {
        assertThatThrownBy(() -> read(SERVICE.formatted(context))).hasMessageContaining(error);
    }

    @Test
    void partOfADocumentWithItsOwnVocabularyMayUseSchemaOrg() {
        assertThat(
                        read("{'@context': {'@vocab': 'urn:'}, '@type': 'pay', 'by': {'@context': 'https://schema.org', 'name': 'A'}}")
                                .tags())
                .isEqualTo(read("[] a <urn:pay> ; <urn:by> [ <http://schema.org/name> 'A' ] .")
                        .tags());
    }

    @Test
    void ontologyIsStoredInAFormThatEarlierReleasesRead() {
        byte[] document = bytes(
                "{'@context': 'https://schema.org', 'id': 'urn:pay', 'rdfs:subClassOf': {'id': 'schema:Service'}}");
        Iri name = new Iri("urn:shop");

        assertThat(new OntologyReader().withIri(name).read(document).format()).isEqualTo(RdfFormat.TURTLE);
        assertThat(new OntologyParser()
                        .parse(name, RdfFormat.JSON_LD, document)
                        .graph()
                        .size())
                .isOne();
    }

    @Test
    void selectorUnderOwlLearnsOfFactsUnderTheOtherScheme() {
        FactGraph facts = TestFacts.graphOf(
                Reasoning.owl(),
                List.of(),
                List.of(
                        ":acme a :payment ; <http://schema.org/price> 1 ; <http://schema.org/name> 'Acme' .",
                        ":giro a :payment ; <https://schema.org/price> 2 ."));

        assertThat(warnings(facts, "<http://schema.org/price>"))
                .singleElement()
                .asString()
                .contains("<https://schema.org/price>");
        assertThat(warnings(facts, "<https://schema.org/price>"))
                .singleElement()
                .asString()
                .contains("<http://schema.org/price>");
        assertThat(warnings(facts, "<https://schema.org/price>|<http://schema.org/price>"))
                .isEmpty();
        assertThat(warnings(facts, "<http://schema.org/name>")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"//", "_comment"})
    void expandedFormMayHaveAComment(String key) {
        Description description = read("[{'%s': 'a draft', '@id': 'urn:acme', '@type': ['urn:pay']}]".formatted(key));

        assertThat(description.tags())
                .isEqualTo(read("<urn:acme> a <urn:pay> .").tags());
        assertThat(description.warnings()).singleElement().asString().contains("ignored", key);
    }

    @Test
    void blankCandidatesForTheProviderCanBeToldApart() {
        assertThatThrownBy(
                        () -> read(
                                "{'@context': {'@vocab': 'urn:'}, '@graph': [{'@type': 'pay', 'name': 'A'}, {'@type': 'pay'}, {'by': {}}]}"))
                .hasMessageContainingAll(
                        "[ <urn:by> [] ], [ a <urn:pay> ; <urn:name> \"A\" ], [ a <urn:pay> ]", "an @id");
    }

    private static List<String> warnings(FactGraph facts, String path) {
        return Diagnostics.from(
                        TestFacts.select(facts, "{ ?provider " + path + " [] }").diagnostics())
                .termWarnings();
    }

    private static Description read(String document) {
        return Description.read("provider", bytes(document));
    }

    private static byte[] bytes(String document) {
        return document.replace('\'', '"').getBytes(UTF_8);
    }
}
