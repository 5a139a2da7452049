// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.model.InvalidArgument;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** An RDF syntax in which a registry stores ontologies. See {@link SourceFormat} for all that it reads. */
public enum RdfFormat {
    TURTLE("text/turtle", List.of("ttl")),
    N_TRIPLES("application/n-triples", List.of("nt")),
    RDF_XML("application/rdf+xml", List.of("rdf", "owl", "xml")),
    JSON_LD("application/ld+json", List.of("jsonld", "json"));

    private final String mediaType;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> extensions;

    RdfFormat(String mediaType, List<String> extensions) {
        this.mediaType = mediaType;
        this.extensions = extensions;
    }

    public String mediaType() {
        return mediaType;
    }

    /** Returns the file extensions, without the dot, most common first. */
    public List<String> extensions() {
        return extensions;
    }

    /**
     * Returns the format of a media type, ignoring case and parameters.
     *
     * @throws InvalidArgument with field {@code mediaType} if it is not supported
     */
    public static RdfFormat ofMediaType(String mediaType) {
        int semicolon = mediaType.indexOf(';');
        String bare = (semicolon < 0 ? mediaType : mediaType.substring(0, semicolon)).strip();
        for (RdfFormat format : values()) {
            if (format.mediaType.equalsIgnoreCase(bare)) {
                return format;
            }
        }
        throw new InvalidArgument(
                "mediaType",
                "must be one of text/turtle, application/n-triples, "
                        + "application/rdf+xml, application/ld+json, got '" + mediaType + "'");
    }

    /** Returns the format that a file name's extension indicates, if any. */
    public static Optional<RdfFormat> ofFileName(String name) {
        String extension = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        for (RdfFormat format : values()) {
            if (format.extensions.contains(extension)) {
                return Optional.of(format);
            }
        }
        return Optional.empty();
    }
}
