// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

/** Selects hosts by inference in the client: by a concept or a statement, or with SPARQL. */
public sealed interface HostQuery permits MatchQuery, SparqlSelector {}
