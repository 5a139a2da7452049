// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.annotation.Internal;
import io.tagbahn.semantics.internal.parsing.SourceNotes;

/** An ontology, with a document for it that nodes and clients of every release can parse. */
public final class StorableOntology {

    private final Ontology ontology;
    private final RdfFormat format;
    private final byte[] document;
    private final boolean isIriGuessed;
    private final SourceNotes source;

    /** @hidden */
    @Internal
    public StorableOntology(
            Ontology ontology, RdfFormat format, byte[] document, boolean isIriGuessed, SourceNotes source) {
        this.ontology = ontology;
        this.format = format;
        this.document = document;
        this.isIriGuessed = isIriGuessed;
        this.source = source;
    }

    SourceNotes source() {
        return source;
    }

    /** Returns the ontology. Its warnings include those about the original file. */
    public Ontology ontology() {
        return ontology;
    }

    /** Returns the format of {@link #document}. */
    public RdfFormat format() {
        return format;
    }

    /** Returns the uncompressed file if it needed no change, otherwise a conversion. It must not be modified. */
    public byte[] document() {
        return document;
    }

    /** Returns whether the IRI was neither given nor declared, and is only the namespace of most terms. */
    public boolean isIriGuessed() {
        return isIriGuessed;
    }
}
