// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.internal.axioms.ConceptNotes;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The shortcuts from one closure to the next agree with looking at every term. */
final class ClosureSuccessorTest {

    private static final long SEED = Long.getLong("successor.seed", 1);
    private static final int DOCUMENTS = 3;
    private static final List<String> NAMES = IntStream.range(0, 30)
            .boxed()
            .flatMap(i -> Stream.of("card" + i, i % 5 == 0 ? "Card" + i : "bank" + i))
            .toList();

    private final Random random = new Random(SEED);

    private static String namespace(int document) {
        return "https://d" + document + ".example/ns#";
    }

    private String name() {
        return NAMES.get(random.nextInt(NAMES.size()));
    }

    private String term(int document) {
        return "<" + namespace(random.nextInt(10) == 0 ? random.nextInt(DOCUMENTS) : document) + name() + ">";
    }

    private String line(int document) {
        String concept = "<" + namespace(document) + name() + "> ";
        return switch (random.nextInt(16)) {
            case 0 -> "@prefix p" + random.nextInt(4) + ": <" + namespace(document) + "> .";
            case 1 -> concept + "owl:equivalentClass " + term(document) + " .";
            case 2 -> concept + "owl:deprecated true ; owl:equivalentClass " + term(document) + " .";
            case 3 -> concept + "a owl:Class ; skos:altLabel '" + name() + "' .";
            case 4 ->
                concept + "a owl:Class ; skos:altLabel '" + (random.nextInt(4) == 0 ? "p1:" : "old-") + name() + "' .";
            case 5 -> concept + "a owl:Class ; <" + ConceptNotes.CONCEPT_TAG + "> true .";
            case 6 -> concept + "a owl:Class ; rdfs:label 'A label' .";
            case 7 -> concept + "a " + term(document) + " .";
            case 8 -> concept + "owl:inverseOf " + term(document) + " .";
            case 9 -> concept + "a owl:SymmetricProperty ; rdfs:subPropertyOf " + term(document) + " .";
            case 10 -> concept + "owl:unionOf (" + term(document) + " [ rdfs:subClassOf " + term(document) + " ]) .";
            default -> concept + "rdfs:subClassOf " + term(document) + " .";
        };
    }

    private static Ontology ontology(int document, List<String> lines) {
        String text = "@prefix owl: <%s> . @prefix rdfs: <%s> . @prefix skos: <%s> .\n<%s> a owl:Ontology .\n%s\n"
                .formatted(
                        Vocabulary.OWL,
                        Vocabulary.RDFS,
                        Vocabulary.SKOS,
                        namespace(document),
                        String.join("\n", lines));
        return new OntologyReader().read(text.getBytes(StandardCharsets.UTF_8)).ontology();
    }

    @Test
    void shortcutsMissNoChangedTermNameOrSuggestion() {
        List<List<String>> documents = new ArrayList<>();
        List<Ontology> ontologies = new ArrayList<>();
        for (int i = 0; i < DOCUMENTS; i++) {
            documents.add(new ArrayList<>());
            ontologies.add(ontology(i, List.of()));
        }
        TermClosure before = TermClosure.of(ontologies);
        int skipped = 0;
        for (int round = 0; round < 300; round++) {
            int document = random.nextInt(DOCUMENTS);
            List<String> lines = documents.get(document);
            lines.removeIf(line -> random.nextInt(5) == 0);
            IntStream.range(0, random.nextInt(6)).forEach(i -> lines.add(line(document)));
            ontologies.set(document, ontology(document, lines));
            TermClosure after = before.successor(ontologies);
            TermClosure fresh = TermClosure.of(ontologies);

            Set<Iri> doubtful = before.concepts().mayLoseNames(after.concepts());
            Set<String> disagreeing = before.mayDisagreeWith(after);
            for (String name : NAMES) {
                Iri term = new Iri(namespace(round % DOCUMENTS) + name);
                String where = "seed " + SEED + ", round " + round + ": " + term;
                assertThat(after.probablyMeant(term)).as(where).isEqualTo(fresh.probablyMeant(term));
                assertThat(disagreeing.contains(term.value()) || before.agreesWith(after, term))
                        .as(where)
                        .isTrue();
                if (before.concepts().isNamed(term) && !doubtful.contains(term)) {
                    checkKeepsNames(where, term, before.concepts(), after.concepts());
                    skipped++;
                }
            }
            before = after;
        }
        assertThat(skipped).isGreaterThan(100);
    }

    private static void checkKeepsNames(String where, Iri concept, Concepts before, Concepts after) {
        String shortName = Concepts.shortName(concept);
        List<String> names = new ArrayList<>(List.of(shortName, shortName.toLowerCase(Locale.ROOT)));
        before.prefixedName(concept).ifPresent(names::add);
        names.addAll(before.synonyms(concept));

        assertThat(after.isNamed(concept)).as(where).isTrue();
        names.forEach(name -> assertThat(after.candidates(name)).as(where).containsExactly(concept));
        if (before.hasConceptTag(concept)) {
            assertThat(after.namedByTag(shortName)).as(where).isEqualTo(before.namedByTag(shortName));
        }
    }
}
