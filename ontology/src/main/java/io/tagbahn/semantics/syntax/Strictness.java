// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.syntax;

import io.tagbahn.annotation.Internal;

/**
 * The rules under which a document is parsed.
 *
 * @hidden
 */
@Internal
public enum Strictness {
    /**
     * For stored documents. These rules are frozen: nodes and clients of all releases must accept the same documents
     * and get the same triples from them.
     */
    STRICT,
    /** For files as people save them. Named graphs are read, and defects that do not affect matching are tolerated. */
    LENIENT
}
