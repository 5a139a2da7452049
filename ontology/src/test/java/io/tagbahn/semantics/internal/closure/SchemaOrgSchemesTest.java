// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.internal.reasoning.TestOntologies;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A closure treats a term of schema.org as the same with {@code http} and {@code https}. */
final class SchemaOrgSchemesTest {

    private static Ontology ontology(String name, String scheme, String body) {
        return TestOntologies.turtle("urn:" + name, "@prefix schema: <" + scheme + "://schema.org/> .\n" + body);
    }

    private static Iri schema(String scheme, String name) {
        return new Iri(scheme + "://schema.org/" + name);
    }

    @ParameterizedTest
    @CsvSource({"http, https", "https, http"})
    void classesAndPropertiesMatchWithEitherScheme(String stated, String other) {
        TermClosure closure = TermClosure.of(List.of(ontology("shop", stated, """
                schema:WebAPI rdfs:subClassOf :service . :payment rdfs:subClassOf schema:Service .
                :fee rdfs:subPropertyOf schema:price . schema:owns owl:inverseOf :ownedBy .
                """)));

        assertThat(closure.isUnder(schema(other, "WebAPI"), new Iri(TestOntologies.EX + "service")))
                .isTrue();
        assertThat(closure.isUnder(new Iri(TestOntologies.EX + "payment"), schema(other, "Service")))
                .isTrue();
        assertThat(closure.matchedByPredicate(new Iri(TestOntologies.EX + "fee")))
                .contains(schema(other, "price").ntriples());
        assertThat(closure.answersExchanged(schema(other, "owns"))).isTrue();
        assertThat(closure.warnings(schema(other, "WebAPI"))).isEmpty();
    }

    @Test
    void otherVocabulariesKeepTheirScheme() {
        TermClosure closure = TermClosure.of(List.of(TestOntologies.turtle(
                "<https://schema.org.example/A> rdfs:subClassOf <https://example.org/schema.org/B> .")));

        assertThat(closure.names()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"http, https", "https, http"})
    void namesResolveToTheStatedTermWhichIsListedOnce(String stated, String other) {
        Concepts concepts = TermClosure.of(List.of(
                        ontology("a", other, ""),
                        ontology("b", stated, "schema:WebAPI rdfs:subClassOf schema:Service . schema:url a :link .")))
                .concepts();

        assertThat(concepts.all()).contains(schema(stated, "WebAPI")).doesNotContain(schema(other, "WebAPI"));
        assertThat(concepts.children(schema(other, "Service"))).containsExactly(schema(stated, "WebAPI"));
        assertThat(concepts.candidates("WebAPI")).containsExactly(schema(stated, "WebAPI"));
        assertThat(concepts.candidates("schema:WebAPI")).containsExactly(schema(stated, "WebAPI"));
        assertThat(concepts.term("url")).isEqualTo(schema(stated, "url"));
    }

    @Test
    void nameThatIsStatedWithBothSchemesIsNotAmbiguous() {
        TermClosure closure = TermClosure.of(List.of(
                ontology("a", "http", "schema:WebAPI rdfs:subClassOf :service ."),
                ontology("b", "https", ":payment rdfs:subClassOf schema:WebAPI .")));

        assertThat(closure.concepts().candidates("WebAPI")).hasSize(1);
        assertThat(closure.isUnder(new Iri(TestOntologies.EX + "payment"), new Iri(TestOntologies.EX + "service")))
                .isTrue();
    }
}
