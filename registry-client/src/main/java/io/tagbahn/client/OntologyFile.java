// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.Iri;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.SourceFormat;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** An ontology document to upload with {@link RegistryOntologies#put}. */
public final class OntologyFile {

    private final Iri iri;
    private final RdfFormat format;
    private final String mediaType;
    private final byte[] document;

    /**
     * Creates a document from bytes in memory.
     *
     * @param iri identifies the document in the registry and is the base of its relative IRIs
     * @param document not copied; must not be modified afterwards
     */
    public OntologyFile(Iri iri, RdfFormat format, byte[] document) {
        this(iri, format, format.mediaType(), document);
    }

    private OntologyFile(Iri iri, RdfFormat format, String mediaType, byte[] document) {
        this.mediaType = mediaType;
        this.iri = iri;
        this.format = format;
        this.document = document;
    }

    /** Creates a taxonomy in YAML, which the registry compiles to Turtle. */
    public static OntologyFile taxonomy(Iri iri, byte[] yaml) {
        return new OntologyFile(iri, RdfFormat.TURTLE, OntologyReader.YAML, yaml);
    }

    /** Creates a document with the media type that the registry reported for it, which may be that of a taxonomy. */
    public static OntologyFile of(Iri iri, String mediaType, byte[] document) {
        RdfFormat format = Stream.of(RdfFormat.values())
                .filter(each -> each.mediaType().equals(mediaType))
                .findFirst()
                .orElse(RdfFormat.TURTLE);
        return new OntologyFile(iri, format, mediaType, document);
    }

    public String mediaType() {
        return mediaType;
    }

    public Iri iri() {
        return iri;
    }

    public RdfFormat format() {
        return format;
    }

    /** Returns the document's bytes, which must not be modified. */
    public byte[] document() {
        return document;
    }

    /**
     * Reads RDF or a YAML taxonomy from a file, which may be gzip. The registry detects the format from the content; the extension
     * only sets {@link #format}, which it tries if that fails. A missing or unknown extension means Turtle.
     *
     * @throws UncheckedIOException if the file cannot be read
     */
    public static OntologyFile read(Iri iri, Path file) {
        RdfFormat format = SourceFormat.ofFileName(file.toString())
                .map(SourceFormat::nearest)
                .orElse(RdfFormat.TURTLE);
        try {
            return new OntologyFile(iri, format, Files.readAllBytes(file));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file + ": " + Causes.reason(e), e);
        }
    }

    @Override
    public String toString() {
        return iri + ", " + document.length + " bytes of " + mediaType;
    }
}
