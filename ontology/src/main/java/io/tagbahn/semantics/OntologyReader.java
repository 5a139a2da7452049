// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads ontology files as people save them: in any {@link SourceFormat}, which it recognises from the content, in any
 * Unicode encoding, and with or without gzip. Immutable and thread-safe.
 *
 * <pre>{@code
 * Ontology shop = new OntologyReader().read(Path.of("shop.ttl")).ontology();
 * }</pre>
 *
 * <p>Named graphs are merged. A malformed term is an error in an axiom, and a warning in any other triple. Truncated
 * documents and documents without triples are rejected. Nothing that a document refers to is fetched or opened.
 */
public final class OntologyReader {

    private final OntologyLimits limits;
    private final Optional<Iri> iri;
    private final Optional<SourceFormat> expected;
    private final Optional<SourceFormat> forced;

    /** @throws IllegalStateException if Jena is not on the class path */
    public OntologyReader() {
        this(OntologyLimits.DEFAULT);
    }

    /** @throws IllegalStateException if Jena is not on the class path */
    public OntologyReader(OntologyLimits limits) {
        this(limits, Optional.empty(), Optional.empty(), Optional.empty());
        Jena.require();
    }

    private OntologyReader(
            OntologyLimits limits, Optional<Iri> iri, Optional<SourceFormat> expected, Optional<SourceFormat> forced) {
        this.limits = limits;
        this.iri = iri;
        this.expected = expected;
        this.forced = forced;
    }

    /** Sets the ontology's IRI, which is also the base of relative IRIs. By default, it is taken from the document. */
    public OntologyReader withIri(Iri newIri) {
        return new OntologyReader(limits, Optional.of(newIri), expected, forced);
    }

    /** Sets the format to try if the content shows none, or cannot be read in the one that it shows. */
    public OntologyReader expecting(SourceFormat format) {
        return new OntologyReader(limits, iri, Optional.of(format), forced);
    }

    /** Sets the format, and turns its detection off. */
    public OntologyReader withFormat(SourceFormat format) {
        return new OntologyReader(limits, iri, expected, Optional.of(format));
    }

    /**
     * Reads a file, {@linkplain #expecting expecting} the format of its extension.
     *
     * @throws InvalidArgument as {@link #read(byte[])} does, but with the file's name instead of {@code document}
     */
    public StorableOntology read(Path file) {
        byte[] bytes;
        try {
            bytes = TextFile.readBytes(file, limits.bytesMax());
        } catch (BadTextFile e) {
            throw new InvalidArgument(file.toString(), e.reason());
        }
        try {
            return expected.or(() -> SourceFormat.ofFileName(file.toString()))
                    .map(this::expecting)
                    .orElse(this)
                    .read(bytes);
        } catch (InvalidArgument e) {
            throw e.field().equals("iri") ? e : e.at(file.toString());
        }
    }

    /**
     * Reads the content of a file.
     *
     * @throws InvalidArgument with field {@code document} if it is invalid, where the reason starts with the line and
     *     column if they are known; with field {@code iri} if no IRI was set and the document has none
     */
    public StorableOntology read(byte[] file) {
        Jena.start();
        try {
            byte[] bytes = SavedBytes.uncompressed(file, limits.bytesMax());
            String text = SavedBytes.text(bytes);
            if (text.isBlank()) {
                throw BadDocument.anywhere("is empty");
            }
            return ParserStack.run(
                    limits, () -> forced.isPresent() ? read(bytes, text, forced.get()) : detectAndRead(bytes, text));
        } catch (BadDocument e) {
            throw e.asInvalidArgument();
        }
    }

    private StorableOntology detectAndRead(byte[] bytes, String text) {
        SourceFormat detected = FormatDetector.detect(text)
                .or(() -> expected)
                .orElseThrow(() -> BadDocument.anywhere("unknown format: it starts with "
                        + Warnings.quoted(text.strip().lines().findFirst().orElse(""))
                        + "; use Turtle, RDF/XML, JSON-LD or another RDF syntax"));
        // N-Triples is a subset of Turtle, so only the caller can say that it is meant.
        boolean isSubset = detected == SourceFormat.TURTLE && expected.equals(Optional.of(SourceFormat.N_TRIPLES));
        SourceFormat other = expected.orElse(detected);
        try {
            return read(bytes, text, isSubset ? other : detected);
        } catch (BadDocument first) {
            if (isSubset) {
                return read(bytes, text, detected);
            }
            if (other == detected) {
                throw first;
            }
            try {
                return read(bytes, text, other);
            } catch (BadDocument second) {
                throw first;
            }
        }
    }

    private StorableOntology read(byte[] bytes, String text, SourceFormat format) {
        Conversion.Result conversion =
                new Conversion(iri.orElse(OntologyName.UNKNOWN), bytes, text, format, limits).run();
        if (iri.isPresent()) {
            return conversion.toOntology(new OntologyName(iri.get(), true));
        }
        OntologyName name = conversion.name();
        return (conversion.needsBase() ? new Conversion(name.iri(), bytes, text, format, limits).run() : conversion)
                .toOntology(name);
    }
}
