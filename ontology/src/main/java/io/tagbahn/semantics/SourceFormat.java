// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.InvalidArgument;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** An RDF syntax that {@link OntologyReader} reads. A registry stores only the four of {@link RdfFormat}. */
@SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
public enum SourceFormat {
    TURTLE("Turtle", RdfFormat.TURTLE, List.of("text/turtle", "application/x-turtle"), List.of("ttl")),
    N_TRIPLES("N-Triples", RdfFormat.N_TRIPLES, List.of("application/n-triples"), List.of("nt")),
    RDF_XML("RDF/XML", RdfFormat.RDF_XML, List.of("application/rdf+xml"), List.of("rdf", "owl", "xml")),
    JSON_LD("JSON-LD", RdfFormat.JSON_LD, List.of("application/ld+json"), List.of("jsonld", "json")),
    /** The RDF subset of Notation3, without rules and formulas. */
    N3("N3", RdfFormat.TURTLE, List.of("text/n3", "text/rdf+n3"), List.of("n3")),
    TRIG("TriG", RdfFormat.TURTLE, List.of("application/trig", "application/x-trig"), List.of("trig")),
    N_QUADS("N-Quads", RdfFormat.N_TRIPLES, List.of("application/n-quads", "text/x-nquads"), List.of("nq")),
    TRIX("TriX", RdfFormat.RDF_XML, List.of("application/trix", "application/trix+xml"), List.of("trix")),
    RDF_JSON("RDF/JSON", RdfFormat.JSON_LD, List.of("application/rdf+json"), List.of("rj"));

    /**
     * Media types whose format is detected from the content: the defaults of tools, and OWL syntaxes, for which
     * detection gives a helpful error.
     */
    private static final Set<String> UNSPECIFIC = Set.of(
            "",
            "application/octet-stream",
            "application/x-www-form-urlencoded",
            "application/gzip",
            "application/x-gzip",
            "application/json",
            "application/xml",
            "application/owl+xml",
            "text/xml",
            "text/plain",
            "text/owl-functional",
            "text/owl-manchester",
            "text/obo");

    private final String title;
    private final RdfFormat nearest;
    private final List<String> mediaTypes;
    private final List<String> extensions;

    SourceFormat(String title, RdfFormat nearest, List<String> mediaTypes, List<String> extensions) {
        this.title = title;
        this.nearest = nearest;
        this.mediaTypes = mediaTypes;
        this.extensions = extensions;
    }

    /** Returns the stored format that this one is, or is closest to. */
    public RdfFormat nearest() {
        return nearest;
    }

    /** @hidden */
    @Internal
    public static SourceFormat of(RdfFormat format) {
        return valueOf(format.name());
    }

    /**
     * Returns the format of a media type, ignoring case and parameters. Empty for a type that says nothing about the
     * syntax, such as {@code application/octet-stream}.
     *
     * @throws InvalidArgument with field {@code mediaType} if no ontology has this type
     */
    public static Optional<SourceFormat> ofMediaType(String mediaType) {
        String bare = bare(mediaType);
        Optional<SourceFormat> found = Arrays.stream(values())
                .filter(format -> format.mediaTypes.contains(bare))
                .findFirst();
        if (found.isEmpty() && !UNSPECIFIC.contains(bare) && !isYaml(mediaType)) {
            throw new InvalidArgument(
                    "mediaType",
                    "must be an RDF type such as text/turtle, application/rdf+xml or application/ld+json,"
                            + " application/yaml, or application/octet-stream to detect the format, got '" + mediaType
                            + "'");
        }
        return found;
    }

    private static String bare(String mediaType) {
        return mediaType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    }

    static boolean isYaml(String mediaType) {
        return bare(mediaType).matches("(application|text)/(x-)?yaml");
    }

    /** Returns the format that a file name's extension suggests, if any. A final {@code .gz} is skipped. */
    public static Optional<SourceFormat> ofFileName(String name) {
        String lower = name.toLowerCase(Locale.ROOT).replaceFirst("\\.gz$", "");
        String extension = lower.substring(lower.lastIndexOf('.') + 1);
        return Arrays.stream(values())
                .filter(format -> format.extensions.contains(extension))
                .findFirst();
    }

    /**
     * Returns the format with a name or usual extension, ignoring case and punctuation: {@code rdfxml}, {@code RDF/XML}
     * and {@code rdf} are the same.
     *
     * @throws InvalidArgument with field {@code format} if there is none
     */
    public static SourceFormat named(String name) {
        String key = key(name);
        return Arrays.stream(values())
                .filter(format -> key(format.title).equals(key)
                        || format.extensions.get(0).equals(key))
                .findFirst()
                .orElseThrow(() -> new InvalidArgument(
                        "format",
                        Arrays.stream(values())
                                .map(format -> key(format.title))
                                .collect(Collectors.joining(", ", "must be one of ", ", got '" + name + "'"))));
    }

    private static String key(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[-_/ .]", "");
    }

    /** Returns the format's usual name, such as {@code RDF/XML}. */
    @Override
    public String toString() {
        return title;
    }
}
