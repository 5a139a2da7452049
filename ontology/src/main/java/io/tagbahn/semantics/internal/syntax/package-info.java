// SPDX-License-Identifier: Apache-2.0
/**
 * Checks, repairs and meters the documents that Jena parses. It knows RDF's syntaxes, but no ontologies.
 *
 * <ul>
 *   <li><b>Before a parse,</b> {@code DocumentText} decodes the bytes. The classes whose names end in {@code Precheck}
 *       reject what a parser cannot read safely, and those that end in {@code Repair} rewrite tolerable defects.
 *   <li><b>During a parse,</b> {@code MeteredReader} feeds the parser, {@code RdfTerms} creates its nodes, and
 *       {@code TripleTable} collects its triples.
 *   <li><b>Afterwards,</b> {@code ParserMessages} rewords an error, or {@code TurtleWriter} converts the document.
 * </ul>
 *
 * <p>{@code ParseMeter} limits the memory and the work of all steps. {@code Conversion} and {@code RdfDocument} run
 * them from the package {@code parsing}.
 */
@NullMarked
package io.tagbahn.semantics.internal.syntax;

import org.jspecify.annotations.NullMarked;
