// SPDX-License-Identifier: Apache-2.0
/**
 * One node's copy of the cluster's ontologies: documents on disk, compiled into one closure.
 *
 * <p>Each put or removal has a version. The higher version wins, then the greater content hash. A removal is a
 * tombstone, a version without a document, and is kept forever.
 *
 * <p>A document is parsed before it is stored, so a rejected document has no effect. Only the relevant axioms and term
 * names stay in memory ({@code Ontology.condensed}).
 */
@NullMarked
package io.tagbahn.server.ontology;

import org.jspecify.annotations.NullMarked;
