// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.limits.Jena;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.limits.ParserStack;
import io.tagbahn.semantics.internal.parsing.Conversion;
import io.tagbahn.semantics.internal.parsing.FormatDetector;
import io.tagbahn.semantics.internal.parsing.OntologyName;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import io.tagbahn.semantics.internal.parsing.SavedBytes;
import io.tagbahn.semantics.internal.parsing.SourceNotes;
import io.tagbahn.semantics.internal.parsing.Taxonomy;
import io.tagbahn.semantics.internal.parsing.TaxonomyLength;
import io.tagbahn.semantics.internal.syntax.BadDocument;
import io.tagbahn.semantics.internal.syntax.ParseMeter;
import io.tagbahn.semantics.internal.syntax.Warnings;
import io.tagbahn.text.BadTextFile;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Reads ontology files as people save them: in any {@link SourceFormat}, which it recognises from the content, in any
 * Unicode encoding, and with or without gzip. Immutable and thread-safe.
 *
 * <pre>{@code
 * Ontology shop = new OntologyReader().read(Path.of("shop.ttl")).ontology();
 * }</pre>
 *
 * <p>A taxonomy in YAML is compiled to Turtle. This needs {@code org.yaml:snakeyaml} 2 on the class path; without it,
 * reading one throws {@link IllegalStateException}.
 *
 * <p>Named graphs are merged. A malformed term is an error in an axiom, and a warning in any other triple. Truncated
 * documents and documents without triples are rejected. Nothing that a document refers to is fetched or opened.
 */
public final class OntologyReader {

    /** The media type of a taxonomy. */
    public static final String YAML = "application/yaml";

    private final OntologyLimits limits;
    private final Optional<Iri> iri;
    private final Optional<SourceFormat> expected;
    private final Optional<SourceFormat> forced;
    private final boolean expectsYaml;
    private final Optional<TermClosure> loaded;

    /** @throws IllegalStateException if Jena is not on the class path */
    public OntologyReader() {
        this(OntologyLimits.DEFAULT);
    }

    /** @throws IllegalStateException if Jena is not on the class path */
    public OntologyReader(OntologyLimits limits) {
        this(limits, Optional.empty(), Optional.empty(), Optional.empty(), false, Optional.empty());
        Jena.require();
    }

    private OntologyReader(
            OntologyLimits limits,
            Optional<Iri> iri,
            Optional<SourceFormat> expected,
            Optional<SourceFormat> forced,
            boolean expectsYaml,
            Optional<TermClosure> loaded) {
        this.limits = limits;
        this.iri = iri;
        this.expected = expected;
        this.forced = forced;
        this.expectsYaml = expectsYaml;
        this.loaded = loaded;
    }

    /** Sets the ontology's IRI, which is also the base of relative IRIs. By default, it is taken from the document. */
    public OntologyReader withIri(Iri newIri) {
        return new OntologyReader(limits, Optional.of(newIri), expected, forced, expectsYaml, loaded);
    }

    /** Sets the format to try if the content shows none, or cannot be read in the one that it shows. */
    public OntologyReader expecting(SourceFormat format) {
        return new OntologyReader(limits, iri, Optional.of(format), forced, expectsYaml, loaded);
    }

    /**
     * Sets the format to expect from a media type, which may also be {@link #YAML} or unspecific.
     *
     * @throws InvalidArgument with field {@code mediaType} if no ontology has this type
     */
    public OntologyReader expectingMediaType(String mediaType) {
        return new OntologyReader(
                limits, iri, SourceFormat.ofMediaType(mediaType), forced, SourceFormat.isYaml(mediaType), loaded);
    }

    /** Lets a taxonomy use the prefixes that the ontologies of a closure declare. */
    public OntologyReader withPrefixesOf(Closure closure) {
        return new OntologyReader(limits, iri, expected, forced, expectsYaml, Optional.of(closure.compiled()));
    }

    /** Sets the format, and turns its detection off. */
    public OntologyReader withFormat(SourceFormat format) {
        return new OntologyReader(limits, iri, expected, Optional.of(format), expectsYaml, loaded);
    }

    /**
     * Reads a file, {@linkplain #expecting expecting} the format of its extension.
     *
     * @throws InvalidArgument as {@link #read(byte[])} does, but with the file's name instead of {@code document}
     */
    public StorableOntology read(Path file) {
        return onFile(file, OntologyReader::read);
    }

    /**
     * Returns the IRI of the taxonomy in a file, or empty if the file is not YAML. The concepts are not checked,
     * because they may use prefixes that only a registry knows.
     *
     * @throws InvalidArgument as {@link #read(Path)} does
     */
    public Optional<Iri> taxonomyIri(Path file) {
        return onFile(file, (reader, bytes) -> {
            try {
                String text = SavedBytes.text(
                        SavedBytes.uncompressed(bytes, limits.bytesMax(), MemoryBudget.UNLIMITED),
                        ParseMeter.unlimited());
                return reader.isTaxonomy(text)
                        ? Optional.of(iri.orElse(
                                reader.taxonomy(text, ParseMeter.unlimited()).iri()))
                        : Optional.empty();
            } catch (BadDocument e) {
                throw e.asInvalidArgument();
            } catch (BadTextFile e) {
                throw BadDocument.of(e).asInvalidArgument();
            }
        });
    }

    private <T> T onFile(Path file, BiFunction<OntologyReader, byte[], T> action) {
        if (forced.isEmpty() && TaxonomyLength.isExceeded(file)) {
            throw new InvalidArgument(file.toString(), TaxonomyLength.TOO_LONG);
        }
        byte[] bytes = SavedBytes.read(file, limits.bytesMax());
        OntologyReader reader = new OntologyReader(
                limits,
                iri,
                expected.or(() -> SourceFormat.ofFileName(file.toString())),
                forced,
                expectsYaml || file.toString().matches("(?is).*\\.ya?ml(\\.gz)?"),
                loaded);
        try {
            return action.apply(reader, bytes);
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
        return read(file, MemoryBudget.UNLIMITED);
    }

    /**
     * Like {@link #read(byte[])}, but charges the memory to a budget before it is allocated.
     *
     * @hidden
     */
    @Internal
    public StorableOntology read(byte[] file, MemoryBudget memory) {
        ParseMeter meter = new ParseMeter(memory::charge, memory::require);
        Jena.start();
        try {
            byte[] bytes = SavedBytes.uncompressed(file, limits.bytesMax(), memory);
            String text = SavedBytes.text(bytes, meter);
            if (text.isBlank()) {
                throw BadDocument.anywhere("is empty");
            }
            if (isTaxonomy(text)) {
                return compile(text, SavedBytes.hasUtf8Mark(bytes) ? "\uFEFF" + text : text, meter);
            }
            return ParserStack.run(
                    limits,
                    () -> forced.isPresent()
                            ? read(bytes, text, forced.get(), meter)
                            : detectAndRead(bytes, text, meter));
        } catch (BadDocument e) {
            throw e.asInvalidArgument();
        } catch (BadTextFile e) {
            throw BadDocument.of(e).asInvalidArgument();
        } catch (LinkageError e) {
            throw Jena.unusable(e);
        }
    }

    private boolean isTaxonomy(String text) {
        return forced.isEmpty() && (expectsYaml ? !FormatDetector.isPlainlyRdf(text) : FormatDetector.isTaxonomy(text));
    }

    private Taxonomy taxonomy(String text, ParseMeter meter) throws BadTextFile {
        try {
            return new Taxonomy(text, iri, limits.bytesMax(), meter);
        } catch (LinkageError e) {
            throw new IllegalStateException(
                    "reading a taxonomy needs SnakeYAML 2: add the dependency org.yaml:snakeyaml, "
                            + "or upload the file with OntologyFile, so that the registry compiles it",
                    e);
        }
    }

    private StorableOntology compile(String text, String source, ParseMeter meter) throws BadTextFile {
        // The YAML tree is garbage by the time that the Turtle is parsed.
        Taxonomy.Compiled compiled = taxonomy(text, meter).compile(loaded.orElseGet(TermClosure::empty), source);
        Ontology ontology = new OntologyParser(limits)
                .parse(
                        iri.orElse(compiled.iri()),
                        RdfFormat.TURTLE,
                        compiled.turtle().array(),
                        compiled.warnings(),
                        meter);
        return new StorableOntology(
                ontology, RdfFormat.TURTLE, compiled.turtle().array(), false, SourceNotes.NONE);
    }

    private StorableOntology detectAndRead(byte[] bytes, String text, ParseMeter meter) {
        SourceFormat detected = FormatDetector.detect(text)
                .or(() -> expected)
                .orElseThrow(() -> BadDocument.anywhere("unknown format: it starts with "
                        + Warnings.quoted(text.strip().lines().findFirst().orElse(""))
                        + "; use Turtle, RDF/XML, JSON-LD or another RDF syntax"));
        // N-Triples is a subset of Turtle, so only the caller can say that it is meant.
        boolean isSubset = detected == SourceFormat.TURTLE && expected.equals(Optional.of(SourceFormat.N_TRIPLES));
        SourceFormat other = expected.orElse(detected);
        try {
            return read(bytes, text, isSubset ? other : detected, meter);
        } catch (BadDocument first) {
            if (isSubset) {
                return read(bytes, text, detected, meter);
            }
            if (other == detected) {
                throw first;
            }
            try {
                return read(bytes, text, other, meter);
            } catch (BadDocument second) {
                throw first;
            }
        }
    }

    private StorableOntology read(byte[] bytes, String text, SourceFormat format, ParseMeter meter) {
        Conversion.Result conversion =
                new Conversion(iri.orElse(OntologyName.UNKNOWN), bytes, text, format, limits, meter).run();
        if (iri.isPresent()) {
            return conversion.toOntology(new OntologyName(iri.get(), true));
        }
        OntologyName name = conversion.name();
        return (conversion.needsBase()
                        ? new Conversion(name.iri(), bytes, text, format, limits, meter).run()
                        : conversion)
                .toOntology(name);
    }
}
