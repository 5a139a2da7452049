// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** An ontology document, as the registry stores it. */
public final class OntologyDocument {

    private final OntologyInfo info;
    private final byte[] document;
    private final String mediaType;

    /** @param document the content, which is not copied and must not be modified afterwards */
    public OntologyDocument(OntologyInfo info, byte[] document, String mediaType) {
        this.info = info;
        this.document = document;
        this.mediaType = mediaType;
    }

    public OntologyInfo info() {
        return info;
    }

    /** Returns the content. The array is not a copy and must not be modified. */
    public byte[] document() {
        return document;
    }

    public String mediaType() {
        return mediaType;
    }

    @Override
    public String toString() {
        return info.iri() + ", " + document.length + " bytes of " + mediaType;
    }
}
