// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

/** The rules under which a document is parsed. */
public enum Strictness {
    /**
     * For stored documents. These rules are frozen: nodes and clients of all releases must accept the same documents
     * and get the same triples from them.
     */
    STRICT,
    /** For files as people save them. Named graphs are read, and defects that do not affect matching are tolerated. */
    LENIENT
}
