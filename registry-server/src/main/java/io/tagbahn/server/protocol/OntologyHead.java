// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of one version of an ontology document.
 *
 * @param version increases with every put and removal of the IRI
 * @param contentHash SHA-256 of the document in hex; empty for a removal
 * @param mediaType of the document; empty for a removal
 * @param bytes size of the document
 * @param author who made the change; empty if that is unknown. Earlier releases drop it, so equality ignores it
 */
public record OntologyHead(String iri, long version, String contentHash, String mediaType, int bytes, String author) {

    /** The total order of changes of one IRI, identical on every node. */
    private static final Comparator<OntologyHead> ORDER = Comparator.comparingLong(OntologyHead::version)
            .thenComparing(OntologyHead::contentHash)
            .thenComparing(OntologyHead::mediaType);

    /** Creates the head of a change whose author is unknown. */
    public OntologyHead(String iri, long version, String contentHash, String mediaType, int bytes) {
        this(iri, version, contentHash, mediaType, bytes, "");
    }

    public OntologyHead withAuthor(String newAuthor) {
        return new OntologyHead(iri, version, contentHash, mediaType, bytes, newAuthor);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof OntologyHead head
                && iri.equals(head.iri)
                && bytes == head.bytes
                && ORDER.compare(this, head) == 0;
    }

    @Override
    public int hashCode() {
        return Objects.hash(iri, version, contentHash);
    }

    /** Returns the tombstone of a removed document. */
    public static OntologyHead removed(String iri, long version) {
        return new OntologyHead(iri, version, "", "", 0);
    }

    public boolean isRemoved() {
        return contentHash.isEmpty();
    }

    /** Returns true if this change wins over another change of the same IRI. */
    public boolean supersedes(OntologyHead other) {
        return ORDER.compare(this, other) > 0;
    }
}
