// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Iri;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.AxiomKind;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.TagIndex;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jena's RDFS reasoner against the default, on schema.org and the DBpedia ontology. */
@org.junit.jupiter.api.Tag("slow")
class ReasonerParityTest {

    @ParameterizedTest
    @ValueSource(strings = {"schema.org", "DBpedia"})
    void rdfsGivesTheSameResultsAsTheDefaultAtTheSameCost(String name) {
        Ontology ontology = name.equals("DBpedia") ? TestOntologies.dbpedia() : TestOntologies.schemaOrg();
        List<Iri> classes = terms(ontology, AxiomKind.SUB_CLASS_OF);
        List<Iri> properties = terms(ontology, AxiomKind.SUB_PROPERTY_OF);
        Random random = new Random(18);
        List<Tag> tags = new ArrayList<>(classes);
        List<MatchQuery> queries = new ArrayList<>();
        classes.forEach(each -> queries.add(query(each.ntriples())));
        for (Iri property : properties) {
            Iri subject = classes.get(random.nextInt(classes.size()));
            tags.add(new Statement(subject, property, classes.get(random.nextInt(classes.size()))));
            queries.add(query("* " + property.ntriples() + " *"));
            queries.add(query(subject.ntriples() + " " + property.ntriples() + " *"));
        }
        TagIndex builtIn = TagIndex.of(TermClosure.of(List.of(ontology)), tags);
        TagIndex rdfs = TagIndex.of(Reasoning.rdfs().compile(List.of(ontology)).compiled(), tags);

        assertThat(queries).hasSizeGreaterThan(1_000);
        for (MatchQuery query : queries) {
            assertThat(rdfs.match(query.explained())).as("%s", query).isEqualTo(builtIn.match(query.explained()));
        }

        // The best of alternating rounds, in CPU time, does not depend on the machine's speed or load.
        long builtInNanos = Long.MAX_VALUE;
        long rdfsNanos = Long.MAX_VALUE;
        for (int round = 0; round < 15; round++) {
            builtInNanos = Math.min(builtInNanos, cpuNanos(builtIn, queries));
            rdfsNanos = Math.min(rdfsNanos, cpuNanos(rdfs, queries));
        }
        assertThat(rdfsNanos).isLessThanOrEqualTo(2 * builtInNanos);
    }

    private static List<Iri> terms(Ontology ontology, AxiomKind kind) {
        return ontology.stated().axioms().stream()
                .filter(axiom -> axiom.kind() == kind)
                .flatMap(axiom -> Stream.of(axiom.subject(), axiom.object()))
                .filter(term -> !Axiom.isBlank(term))
                .distinct()
                .sorted()
                .map(Iri::new)
                .toList();
    }

    private static MatchQuery query(String pattern) {
        return MatchQuery.of(TagPattern.parse(pattern)).inMode(MatchMode.ANY).limitedTo(MatchQuery.LIMIT_MAX);
    }

    private static long cpuNanos(TagIndex index, List<MatchQuery> queries) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadCpuTime();
        for (int repeat = 0; repeat < 5; repeat++) {
            queries.forEach(index::match);
        }
        return threads.getCurrentThreadCpuTime() - start;
    }
}
