// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ontology;

import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.internal.closure.TermClosure;

/** A parsed ontology document that is not active yet, with the closure that activating it would produce. */
public final class OntologyDraft {

    private final Ontology ontology;
    private final byte[] document;
    private final RdfFormat format;
    private final TermClosure before;
    private final TermClosure after;

    OntologyDraft(Ontology ontology, byte[] document, RdfFormat format, TermClosure before, TermClosure after) {
        this.ontology = ontology;
        this.document = document;
        this.format = format;
        this.before = before;
        this.after = after;
    }

    public Ontology ontology() {
        return ontology;
    }

    /** Returns the document's bytes, which must not be modified. */
    public byte[] document() {
        return document;
    }

    public RdfFormat format() {
        return format;
    }

    /** Returns the current closure. */
    public TermClosure before() {
        return before;
    }

    /** Returns the closure with this document applied. */
    public TermClosure after() {
        return after;
    }
}
