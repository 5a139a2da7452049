// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.jena.reasoner.rulesys.FBRuleReasoner;
import org.apache.jena.reasoner.rulesys.OWLFBRuleReasoner;
import org.apache.jena.reasoner.rulesys.OWLMicroReasoner;
import org.apache.jena.reasoner.rulesys.OWLMiniReasoner;
import org.apache.jena.reasoner.rulesys.RDFSFBRuleReasoner;
import org.apache.jena.reasoner.rulesys.RDFSRuleReasonerFactory;
import org.apache.jena.reasoner.rulesys.Rule;

/** The rules that implement RDFS and OWL: Jena's, and our additions to them. */
public final class StandardRules {

    /**
     * OWL Micro classifies individuals but not classes, and tags mostly name classes. OWL Mini does both, but is too
     * slow for ontologies of realistic size. The restriction rules follow the scm rules of OWL 2 RL.
     */
    private static final String CLASSIFICATION = """
            @prefix t: <urn:tagbahn:reasoning:>
            [(?i owl:intersectionOf ?list) -> (?list t:in owl:intersectionOf)]
            [(?list t:in owl:intersectionOf) (?list rdf:rest ?rest) -> (?rest t:in owl:intersectionOf)]
            [(?list t:in owl:intersectionOf) (?list rdf:rest rdf:nil) (?list rdf:first ?d) (?c rdfs:subClassOf ?d)
                -> (?c t:underAll ?list)]
            [(?c t:underAll ?rest) (?list rdf:rest ?rest) (?list rdf:first ?d) (?c rdfs:subClassOf ?d)
                -> (?c t:underAll ?list)]
            [(?i owl:intersectionOf ?list) (?c t:underAll ?list) -> (?c rdfs:subClassOf ?i)]

            [(?r owl:onProperty ?p) -> (?r t:within ?p)]
            [(?r owl:onProperty ?p) (?p rdfs:subPropertyOf ?q) -> (?r t:within ?q)]
            [(?r owl:someValuesFrom ?c) -> (?r t:some ?c)]
            [(?r owl:hasValue ?v) (?v rdf:type ?c) -> (?r t:some ?c)]
            [(?r t:some ?c) (?c rdfs:subClassOf ?d) -> (?r t:some ?d)]
            [(?s owl:someValuesFrom ?c) (?s owl:onProperty ?p) (?r t:some ?c) (?r t:within ?p)
                -> (?r rdfs:subClassOf ?s)]
            [(?s owl:hasValue ?v) (?s owl:onProperty ?p) (?r owl:hasValue ?v) (?r t:within ?p)
                -> (?r rdfs:subClassOf ?s)]
            [(?r owl:allValuesFrom ?c) (?r owl:onProperty ?p) (?c rdfs:subClassOf ?d) (?s owl:allValuesFrom ?d)
                (?s owl:onProperty ?p) -> (?r rdfs:subClassOf ?s)]
            """;

    /**
     * What Jena's transitive closure cache concludes. The text is part of the keys in a client's cache file, so it must
     * not change.
     */
    private static final String TRANSITIVITY = """
            [(?a rdfs:subClassOf ?b) (?b rdfs:subClassOf ?c) -> (?a rdfs:subClassOf ?c)]
            [(?a rdfs:subPropertyOf ?b) (?b rdfs:subPropertyOf ?c) -> (?a rdfs:subPropertyOf ?c)]
            [(?a rdfs:subClassOf ?b) notFunctor(?b) -> (?a rdfs:subClassOf ?a) (?b rdfs:subClassOf ?b)]
            [(?a rdfs:subPropertyOf ?b) -> (?a rdfs:subPropertyOf ?a) (?b rdfs:subPropertyOf ?b)]
            [axiomAlias: (?p rdfs:subPropertyOf rdfs:subClassOf) (?a ?p ?b) -> (?a rdfs:subClassOf ?b)]
            [axiomAlias: (?p rdfs:subPropertyOf rdfs:subPropertyOf) (?a ?p ?b) -> (?a rdfs:subPropertyOf ?b)]
            """;

    private StandardRules() {}

    public static List<Rule> classification() {
        return Rule.parseRules(CLASSIFICATION);
    }

    public static List<Rule> transitivity() {
        return Rule.parseRules(TRANSITIVITY);
    }

    static List<Rule> ofRdfsReasoner() {
        return ((FBRuleReasoner) RDFSRuleReasonerFactory.theInstance().create(null)).getRules();
    }

    /** Returns the rules that {@code @include <NAME>} stands for, if Jena has them built in. */
    public static Optional<List<Rule>> named(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "rdfs" -> Optional.of(RDFSFBRuleReasoner.loadRules());
            case "owlmicro" -> Optional.of(OWLMicroReasoner.loadRules());
            case "owlmini" -> Optional.of(OWLMiniReasoner.loadRules());
            case "owl" -> Optional.of(OWLFBRuleReasoner.loadRules());
            default -> Optional.empty();
        };
    }

    /** Returns the rules that are not standard ones. It parses no more rule sets than it needs. */
    static List<Rule> others(List<Rule> rules) {
        List<Supplier<List<Rule>>> sets = List.of(
                StandardRules::transitivity,
                StandardRules::ofRdfsReasoner,
                StandardRules::classification,
                OWLMicroReasoner::loadRules,
                RDFSFBRuleReasoner::loadRules,
                OWLMiniReasoner::loadRules,
                OWLFBRuleReasoner::loadRules);
        List<Rule> others = new ArrayList<>(rules);
        for (int i = 0; i < sets.size() && !others.isEmpty(); i++) {
            others.removeAll(sets.get(i).get());
        }
        return others;
    }
}
