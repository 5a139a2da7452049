// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.internal.closure.RegistryHierarchy;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.view.Synonyms;
import java.util.List;
import java.util.Set;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;

/** What a selector needs to know about the ontologies and the rules from which a {@link FactGraph} was concluded. */
public interface Premises {

    /** Returns the closure of the ontologies alone, without any conclusion of the reasoner. */
    TermClosure stated();

    /** Returns the ontologies that the reasoner reads. */
    List<Graph> graphs();

    boolean isInOntology(Triple triple);

    /** Returns the facts that the ontologies state about a resource, which count for every host. */
    List<Triple> factsAbout(Node subject);

    /** Returns the predicates of the facts that a run reads, for the rules or for the queries. */
    PredicateSet predicates();

    /** Returns the IRIs in the rules. */
    Set<String> ruleTerms();

    boolean isRdfs();

    RegistryHierarchy hierarchy();

    Synonyms synonyms();

    ReasoningLimits limits();
}
