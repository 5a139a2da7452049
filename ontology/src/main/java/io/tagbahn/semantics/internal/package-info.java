// SPDX-License-Identifier: Apache-2.0
/**
 * The engine behind {@code io.tagbahn.semantics}. It is not part of the API.
 *
 * <p>The package has four parts. Read the classes of each in this order:
 *
 * <ul>
 *   <li><b>Parsing.</b> {@code OntologyReader} reads a user's file, and {@code Taxonomy} compiles it to Turtle if it is
 *       YAML. {@code OntologyParser} parses a document that a registry has stored. Both ways lead through
 *       {@code RdfDocument}, which runs Jena's parsers, to an {@code Ontology}.
 *   <li><b>The closure.</b> {@code TermClosure} knows which terms are narrower than which. {@code AxiomReader} selects its
 *       axioms, {@code Edges} turns them into graphs, and {@code Hierarchy} searches those graphs. {@code Concepts}
 *       resolves short names and prefixes.
 *   <li><b>Matching.</b> {@code TagIndex} answers a {@code MatchQuery}. {@code IndexSearch} runs the query on each
 *       {@code Segment} of the index, {@code Score} ranks the matches, and {@code Explanation} lists their axioms.
 *   <li><b>Jena's reasoners.</b> {@code ReasonerSetup} holds the reasoner or rules of a client. {@code ReasonerInput}
 *       builds the graph that they read, {@code BoundedInfGraph} runs them within limits, and {@code DerivedAxioms}
 *       turns their conclusions into axioms for a closure. {@code TagReasoner} adds the registered tags as facts.
 *       {@code IncrementalReasoner} follows their changes, and {@code LocalConclusions} replaces single descriptions.
 * </ul>
 *
 * <p>{@code Description} turns a provider's RDF document into tags, with the package {@code description}. The package {@code
 * rules} analyses rules. Neither depends on this package.
 *
 * <p>On a first reading, skip the package {@code syntax} and the classes whose names end in {@code Cost} or
 * {@code Lint}. They deal with malformed, oversized or mistaken documents.
 *
 * <p>Matching reads only the closure and the index, and never calls Jena. Tests compare tags, degrees, distances and
 * explanations with a slow oracle that evaluates property paths over the raw graph.
 */
@NullMarked
package io.tagbahn.semantics.internal;

import org.jspecify.annotations.NullMarked;
