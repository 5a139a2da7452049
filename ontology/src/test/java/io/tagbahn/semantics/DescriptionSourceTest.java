// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.jena.datatypes.TypeMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a document's base and its malformed terms affect a description. */
class DescriptionSourceTest {

    private static final String THING =
            "{'@context': {'@vocab': 'https://shop.example/ns#', 'unit': {'@type': '@vocab'}}, '@type': 'sensor',\n'reads': {'maximum': 100 %s}}";

    private static Description read(String document) {
        return Description.read("acme", document.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BASE <https://acme.example/pay> <> a <urn:payment> ; <urn:offers> [ a <urn:offer> ; <urn:of> <> ] .",
                "@base <https://acme.example/pay#> . <> a <urn:payment> . [] <urn:of> <> .",
                "BASE <https://acme.example/> BASE <pay> { <> a <urn:payment> . <#bank> a <urn:bank> }",
                "{'@context': {'@base': 'https://acme.example/pay'}, '@id': '', '@type': 'urn:payment', 'urn:offers': {'urn:of': {'@id': ''}}}",
                """
        <rdf:RDF xmlns:rdf='http://www.w3.org/1999/02/22-rdf-syntax-ns#' xmlns='urn:shop:' xml:base='https://acme.example/pay'>
        <payment rdf:about=''><offers><offer><of rdf:resource=''/></offer></offers></payment></rdf:RDF>"""
            })
    void declaredBaseIsTheProviderIfNoRootIs(String document) {
        assertThat(read(document).provider().value()).startsWith("https://acme.example/pay~");
    }

    /** A node converts any number of documents, and Jena's table of datatypes is global. */
    @Test
    void manyDocumentsLeaveBoundedDatatypesBehind() {
        List<String> datatypes =
                IntStream.range(0, 2_000).mapToObj(i -> "urn:unit:" + i).toList();
        for (int first = 0; first < datatypes.size(); first += 100) {
            String values = datatypes.subList(first, first + 100).stream()
                    .map(iri -> "'1'^^<" + iri + ">")
                    .collect(joining(", "));
            assertThat(read("<> a <urn:payment> ; <urn:fee> " + values + " .").tags())
                    .hasSizeGreaterThan(100);
        }
        String overlong = "urn:unit:" + "x".repeat(10_000);
        assertThatThrownBy(() -> read("<> a <urn:payment> ; <urn:fee> '1'^^<" + overlong + "> ."))
                .hasMessageContaining("limit");

        TypeMapper known = TypeMapper.getInstance();
        assertThat(datatypes.stream()
                        .filter(iri -> known.getTypeByName(iri) != null)
                        .count())
                .isLessThanOrEqualTo(1_000);
        assertThat(known.getTypeByName(overlong)).isNull();
    }

    /** The tags of such documents are stored. */
    @Test
    void typedRootComesBeforeTheDeclaredBase() {
        assertThat(read("BASE <https://acme.example/> <> a <urn:bank> . <pay> a <urn:payment> ; <urn:of> <> .")
                        .provider()
                        .value())
                .startsWith("https://acme.example/pay~");
    }

    @Test
    void choiceAmongTwoBasesIsLeftToTheUser() {
        assertThatThrownBy(
                        () -> read(
                                "BASE <https://a.example/> <> a <urn:payment> . BASE <https://b.example/> <> a <urn:payment> ."))
                .hasMessageContainingAll("--provider", "<https://a.example/>, <https://b.example/>")
                .hasMessageNotContaining("<>");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%", "degree celsius", "m/s^2", "%RH"})
    void textThatAContextTurnsIntoAMalformedIriIsLeftOut(String unit) {
        Description description = read(THING.formatted(", 'unit': '" + unit + "'"));
        assertThat(description).isEqualTo(read(THING.formatted("")));
        assertThat(description.warnings()).singleElement().asString().contains("ignored", unit, "line 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'@id': 'z z'", "'z z': 1", "'@type': 'z z'", "'z': {'@value': '1', '@type': 'z z'}"})
    void otherMalformedIrisAreRefusedEvenAfterManyUnits(String member) {
        String units = ", 'unit': ['1%', '2%', '3%', '4%', '5%', '6%'], ";
        assertThatThrownBy(() -> read(THING.formatted(units + member))).hasMessageContainingAll("acme: line 2", "z z");
    }
}
