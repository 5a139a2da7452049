// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.server.edge.http.Accepted;
import java.util.List;
import java.util.Optional;
import org.apache.jena.riot.Lang;
import org.apache.jena.riot.RDFFormat;
import org.apache.jena.riot.resultset.ResultSetLang;

/** A response format, either for result sets (SELECT, ASK) or for graphs (CONSTRUCT, DESCRIBE). */
enum ResultFormat {
    JSON("application/sparql-results+json", false, List.of("application/json")),
    XML("application/sparql-results+xml", false, List.of("application/xml", "text/xml")),
    CSV("text/csv; charset=utf-8", false, List.of()),
    TSV("text/tab-separated-values; charset=utf-8", false, List.of()),
    TURTLE("text/turtle; charset=utf-8", true, List.of("application/x-turtle")),
    N_TRIPLES("application/n-triples", true, List.of("text/plain")),
    RDF_XML("application/rdf+xml", true, List.of("application/xml"));

    private final String contentType;
    private final boolean ofGraphs;

    @SuppressWarnings("ImmutableEnumChecker") // always created by List.of
    private final List<String> aliases;

    ResultFormat(String contentType, boolean ofGraphs, List<String> aliases) {
        this.contentType = contentType;
        this.ofGraphs = ofGraphs;
        this.aliases = aliases;
    }

    String contentType() {
        return contentType;
    }

    Lang table() {
        return switch (this) {
            case JSON -> ResultSetLang.RS_JSON;
            case XML -> ResultSetLang.RS_XML;
            case CSV -> ResultSetLang.RS_CSV;
            case TSV -> ResultSetLang.RS_TSV;
            case TURTLE, N_TRIPLES, RDF_XML -> throw new IllegalStateException(this + " is a graph format");
        };
    }

    RDFFormat graph() {
        return switch (this) {
            case TURTLE -> RDFFormat.TURTLE_BLOCKS;
            case N_TRIPLES -> RDFFormat.NTRIPLES_UTF8;
            case RDF_XML -> RDFFormat.RDFXML_PLAIN;
            case JSON, XML, CSV, TSV -> throw new IllegalStateException(this + " is a result set format");
        };
    }

    /**
     * Negotiates the format from an Accept header (RFC 9110, section 12.5.1). Ties go to the first declared format.
     * Returns empty if no format is acceptable.
     */
    static Optional<ResultFormat> of(String accept, boolean graph) {
        ResultFormat best = null;
        double bestQuality = 0;
        for (ResultFormat format : values()) {
            double quality = format.ofGraphs == graph ? format.quality(accept) : 0;
            if (quality > bestQuality) {
                bestQuality = quality;
                best = format;
            }
        }
        return Optional.ofNullable(best);
    }

    private double quality(String accept) {
        double quality = 0;
        int closest = 0;
        for (Accepted range : Accepted.parse(accept)) {
            int close = specificity(range.name());
            if (close > closest) {
                closest = close;
                quality = range.quality();
            }
        }
        return quality;
    }

    /** Returns how specifically a media range matches this format, or 0 if it does not match. */
    private int specificity(String range) {
        int end = contentType.indexOf(';');
        String name = end < 0 ? contentType : contentType.substring(0, end);
        if (range.equals(name)) {
            return 4;
        } else if (aliases.contains(range)) {
            return 3;
        } else if (range.endsWith("/*") && name.startsWith(range.substring(0, range.length() - 1))) {
            return 2;
        }
        return range.equals("*/*") || range.equals("*") ? 1 : 0;
    }
}
