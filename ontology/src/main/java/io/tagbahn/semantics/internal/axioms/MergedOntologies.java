// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.axioms;

import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.internal.description.Facts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a set of ontologies states, from which a {@code TermClosure} is compiled.
 *
 * @param axioms include an equivalence between each term of schema.org and the same term with the other scheme
 * @param mentioned the IRIs that occur as subjects
 * @param aliases the terms that occur only in those equivalences
 */
public record MergedOntologies(
        List<Axiom> axioms,
        Map<Iri, List<String>> warnings,
        Set<String> mentioned,
        Set<String> aliases,
        Map<String, Set<String>> domains,
        Map<String, Set<String>> ranges) {

    /** @throws IllegalArgumentException if two ontologies have the same IRI */
    public static MergedOntologies of(List<Ontology> ordered, OntologyScope scope) {
        List<Axiom> axioms = new ArrayList<>();
        Map<Iri, List<String>> warnings = new LinkedHashMap<>();
        Set<String> mentioned = HashSet.newHashSet(ordered.stream()
                .mapToInt(ontology -> ontology.stated().subjects().size())
                .max()
                .orElse(0));
        Map<String, Set<String>> domains = new HashMap<>();
        Map<String, Set<String>> ranges = new HashMap<>();
        Set<Iri> seen = new HashSet<>();
        Set<String> shared = new HashSet<>();
        for (Ontology ontology : ordered) {
            for (String subject : ontology.stated().subjects()) {
                if (!mentioned.add(subject)) {
                    shared.add(subject);
                }
            }
        }
        for (int i = 0; i < ordered.size(); i++) {
            Ontology ontology = ordered.get(i);
            if (!seen.add(ontology.iri())) {
                throw new IllegalArgumentException("two documents have the IRI " + ontology.iri());
            }
            AxiomReader reader = new AxiomReader(ontology, scope, "d" + i);
            axioms.addAll(reader.axioms());
            Set<String> subjects = ontology.stated().subjects();
            warnings.put(
                    ontology.iri(),
                    List.copyOf(
                            reader.warnings(term -> (subjects.contains(term) ? shared : mentioned).contains(term))));
            ontology.stated()
                    .domains()
                    .forEach((property, classes) -> domains.computeIfAbsent(property, fresh -> new HashSet<>())
                            .addAll(classes));
            ontology.stated()
                    .ranges()
                    .forEach((property, classes) -> ranges.computeIfAbsent(property, fresh -> new HashSet<>())
                            .addAll(classes));
        }
        Set<String> aliases = equateSchemes(axioms, mentioned);
        return new MergedOntologies(axioms, warnings, mentioned, aliases, domains, ranges);
    }

    /** Adds an equivalence for each term of schema.org in the axioms, and returns the terms that no ontology has. */
    private static Set<String> equateSchemes(List<Axiom> axioms, Set<String> mentioned) {
        Set<String> stated = new HashSet<>();
        for (Axiom axiom : axioms) {
            if (Facts.isOfSchemaOrg(axiom.subject())) {
                stated.add(axiom.subject());
            }
            if (Facts.isOfSchemaOrg(axiom.object())) {
                stated.add(axiom.object());
            }
        }
        Set<String> aliases = new HashSet<>();
        for (String term : stated) {
            List<String> both = Facts.withBothSchemes(term);
            axioms.add(new Axiom(AxiomKind.SAME_AS, both.get(0), both.get(1)));
            both.stream()
                    .filter(other -> !stated.contains(other) && !mentioned.contains(other))
                    .forEach(aliases::add);
        }
        return aliases;
    }
}
