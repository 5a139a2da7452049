// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import static io.tagbahn.semantics.internal.reasoning.ReasoningTest.rules;
import static io.tagbahn.semantics.internal.reasoning.TestOntologies.EX;
import static io.tagbahn.semantics.internal.reasoning.TestOntologies.turtle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.jena.rdf.model.ModelFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reasoning that would never end is stopped, and leaves no thread behind. */
@Tag("extended")
class ReasoningLimitsTest {

    private static final ReasoningLimits SMALL = new ReasoningLimits(Duration.ofMinutes(10), 20_000);
    private static final ReasoningLimits SHORT = new ReasoningLimits(Duration.ofMillis(300), Integer.MAX_VALUE);

    /** A chain of 300 subclasses, and a counter. */
    private static final List<Ontology> ONTOLOGIES = List.of(turtle(":a :n 0 ; :text \"" + "a".repeat(60) + "\" . "
            + IntStream.range(0, 300)
                    .mapToObj(i -> ":C" + i + " rdfs:subClassOf :C" + (i + 1) + " .")
                    .collect(Collectors.joining("\n"))));

    @AfterEach
    void noReasonerThreadIsLeft() {
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .doesNotContain(ReasoningBudget.THREAD_NAME);
    }

    private static void assertStopped(Reasoning reasoning, String field, String reason) {
        assertThatThrownBy(() -> reasoning.compile(ONTOLOGIES)).isInstanceOfSatisfying(InvalidArgument.class, error -> {
            assertThat(error.field()).isEqualTo(field);
            assertThat(error.reason()).contains(reason);
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[(?a :n ?x) addOne(?x, ?y) -> (?a :n ?y)]",
                "[(?a :n ?x) addOne(?x, ?y) -> remove(0) (?a :n ?y)]",
                "[(?a ?b ?c) (?d ?e ?f) -> drop(0)]",
                "[(?a :text ?t) (?c ?p ?d) (?e ?q ?f) strConcat(?t, ?t, ?t, ?u) -> (?a :long ?u)]",
                "[(?a :n ?x) makeTemp(?b) -> (?b :n ?x)]",
                "[-> (:b :m 0)] [(?a :m ?x) addOne(?x, ?y) -> (?a :m ?y)]",
                "[(?a ?b ?c) (?d ?e ?f) (?g ?h ?i) (?j :never ?k) -> (?a :p ?d)]",
                "[(?a ?b ?c) (?d ?e ?f) -> [(?a :p ?d) <- (?c :q ?f)]]",
                "[(?a rdf:type ?y) <- (?a :n ?y)] [(?a :n ?y) <- (?a :n ?x) addOne(?x, ?y)]",
                "[(:a rdf:type :B) <- (:a :up 0)] [(:a :up ?x) <- addOne(?x, ?y) (:a :up ?y)]",
                "[(?a rdf:type ?b) <- (?a :n ?x) (?x :next ?b)] [(?x :next ?b) <- makeInstance(?x, :p, ?y) (?y :next ?b)]",
            })
    void endlessGrowthHitsTheSizeLimit(String text) {
        assertStopped(rules(text).withLimits(SMALL), ReasoningLimits.SIZE, "more than 20000 facts");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[(?a :n ?x) addOne(?x, ?y) -> (?a :n ?y)]",
                "[(:a rdf:type :B) <- (?a rdfs:subClassOf ?b) (?c rdfs:subClassOf ?d) (?e rdfs:subClassOf ?f)"
                        + " (?g rdfs:subClassOf ?h) (?i rdfs:subClassOf ?j) (?j :never ?a)]",
                "[(?a :text ?t) regex(?t, '(.*a){30}b') -> (?a rdf:type :B)]",
            })
    void endlessWorkHitsTheTimeLimit(String text) {
        assertStopped(rules(text).withLimits(SHORT), ReasoningLimits.TIME, "within 300 ms");
    }

    @Test
    void textThatDoublesIsStopped() {
        TermClosure closure = rules("[(?a :text ?t) strConcat(?t, ?t, ?u) -> (?a :text ?u)]")
                .compile(ONTOLOGIES)
                .compiled();
        assertThat(closure.derivation().diagnostics())
                .singleElement()
                .asString()
                .contains("longer than 8192 characters");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[(?a :n ?x) -> (?a :n f(?x, ?x))]",
                "[(?a rdf:type ?y) <- (?a :n ?y)] [(?a :n f(?x, ?x)) <- (?a :n ?x)]"
            })
    void functorThatDoublesIsStopped(String text) {
        assertStopped(rules(text).withLimits(SMALL), "reasoner", "longer than 131072 characters");
    }

    @Test
    void deepHierarchyHitsTheSizeLimit() {
        assertStopped(Reasoning.owl().withLimits(SMALL), ReasoningLimits.SIZE, "more than 20000 facts");
        assertStopped(rules("@include <RDFS>.").withLimits(SMALL), ReasoningLimits.SIZE, "more than 20000 facts");
        assertThatThrownBy(() -> Reasoning.rdfs().withLimits(SMALL).infer(ONTOLOGIES, List.of()))
                .hasMessageContaining("more than 20000 facts");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {":i%s a :C0 .", ":p%1$s rdfs:subPropertyOf :q . :q rdfs:subPropertyOf :r%1$s . :s%1$s :p%1$s 1 ."
            })
    void inheritanceUnderRdfsHitsTheSizeLimit(String template) {
        Ontology many = turtle(
                "urn:many",
                IntStream.range(0, 200).mapToObj(template::formatted).collect(Collectors.joining("\n")));

        assertThatThrownBy(() -> TestFacts.graphOf(
                        Reasoning.rdfs().withLimits(SMALL), List.of(ONTOLOGIES.get(0), many), List.of()))
                .hasMessageContaining("more than 20000 facts");
    }

    @Test
    void inputCountsTowardsTheSizeLimit() {
        ReasoningLimits tiny = SMALL.withSize(100);
        assertStopped(
                rules("[(?a :p ?b) -> (?b :p ?a)]").withLimits(tiny), ReasoningLimits.SIZE, "more than 100 facts");
        assertStopped(
                Reasoning.of(ModelFactory.createModelForGraph(ONTOLOGIES.get(0).graph()))
                        .withLimits(tiny),
                ReasoningLimits.SIZE,
                "the model has 302 triples");
    }

    @Test
    void leftRecursionEnds() {
        TermClosure closure = rules(
                        "[(?a :p ?b) <- (?a :p ?b)] [(?a rdf:type :B) <- (?a :p ?b)] [(?a :p ?b) <- (?a :n ?b)]")
                .compile(ONTOLOGIES)
                .compiled();
        assertThat(closure.isUnder(new Iri(EX + "a"), new Iri(EX + "B"))).isTrue();
    }

    @Test
    void cyclicListIsReported() {
        List<Ontology> cyclic = List.of(turtle(":A owl:intersectionOf _:l . _:l rdf:first :B ; rdf:rest _:l ."));
        assertThatThrownBy(() -> Reasoning.owl().compile(cyclic))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContaining("cyclic RDF list");
    }

    @Test
    void interruptCancelsTheRun() {
        Reasoning endless = rules("[(?a :text ?t) regex(?t, '(.*a){30}b') -> (?a rdf:type :B)]");
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> endless.compile(ONTOLOGIES)).isInstanceOf(CancellationException.class);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void limitsAreValidated() {
        assertThatThrownBy(() -> SMALL.withTime(Duration.ZERO)).hasMessageContaining("between 1 ms and 24 h");
        assertThatThrownBy(() -> SMALL.withSize(0)).hasMessageContaining("at least 1");
    }
}
