// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import com.apicatalog.jsonld.JsonLdError;
import com.apicatalog.jsonld.JsonLdErrorCode;
import com.apicatalog.jsonld.JsonLdOptions;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Triple;
import org.apache.jena.riot.Lang;
import org.apache.jena.riot.RDFParser;
import org.apache.jena.riot.lang.LangJSONLD11;
import org.apache.jena.riot.system.ErrorHandler;
import org.apache.jena.riot.system.StreamRDF;
import org.apache.jena.riot.system.StreamRDFBase;
import org.apache.jena.riot.system.stream.StreamManager;
import org.apache.jena.sparql.core.Quad;
import org.apache.jena.sparql.graph.GraphFactory;

/**
 * Parses untrusted RDF documents. All ontology text enters through this class.
 *
 * <p>The caller states the syntax; it is never guessed. Nothing that a document refers to is fetched or opened. Size,
 * triples, nesting and entities are limited, and a document is accepted completely or not at all.
 */
public final class OntologyParser {

    /** Maximum warnings kept per document. */
    static final int WARNINGS_MAX = 100;

    private final OntologyLimits limits;

    public OntologyParser() {
        this(OntologyLimits.DEFAULT);
    }

    public OntologyParser(OntologyLimits limits) {
        this.limits = limits;
    }

    /**
     * Parses a document.
     *
     * @param iri the document's IRI, against which relative IRIs are resolved
     * @throws InvalidArgument with field {@code document} if it is invalid; the reason starts with the line and column,
     *     if known
     */
    public Ontology parse(Iri iri, RdfFormat format, byte[] document) {
        if (document.length > limits.bytesMax()) {
            throw tooLarge();
        }
        try {
            return read(iri, format, document);
        } catch (BadDocument e) {
            throw e.asInvalidArgument();
        }
    }

    /**
     * Parses a document from a stream, stopping at the size limit. The stream is not closed.
     *
     * @throws InvalidArgument as {@link #parse(Iri, RdfFormat, byte[])} does
     * @throws IOException if the stream fails
     */
    public Ontology parse(Iri iri, RdfFormat format, InputStream document) throws IOException {
        byte[] bytes = document.readNBytes(limits.bytesMax());
        if (bytes.length == limits.bytesMax() && document.read() >= 0) {
            throw tooLarge();
        }
        return parse(iri, format, bytes);
    }

    private InvalidArgument tooLarge() {
        return new InvalidArgument("document", "larger than " + limits.bytesMax() + " bytes");
    }

    private Ontology read(Iri iri, RdfFormat format, byte[] document) {
        Jena.start();
        String text = precheckedText(format, document);
        RdfTerms terms = new RdfTerms(OntologyLimits.iriCharsMax(text.length()));
        ErrorCollector errors = new ErrorCollector();
        Sink sink = new Sink(limits.triplesMax(), errors);
        try {
            RDFParser.create()
                    .source(new StringReader(text))
                    .forceLang(lang(format))
                    .base(iri.value())
                    .resolveURIs(true)
                    .checking(true)
                    .factory(terms)
                    .errorHandler(errors)
                    .httpClient(Jena.NO_NETWORK)
                    .streamManager(new StreamManager())
                    // The options cache loaded contexts, so each document gets new ones.
                    .set(LangJSONLD11.JSONLD_OPTIONS, jsonLdOptions())
                    .build()
                    .parse(sink);
        } catch (RuntimeException e) {
            throw toBadDocument(e, terms, errors, text);
        }
        return new Ontology(iri, sha256(document), sink.graph, errors.warnings());
    }

    /** Decodes the document and rejects input that Jena's parsers would wrongly accept, fetch or crash on. */
    private String precheckedText(RdfFormat format, byte[] document) {
        if (format == RdfFormat.RDF_XML) {
            return XmlPrecheck.check(document, limits.nestingMax());
        }
        String text = DocumentText.decode(document, StandardCharsets.UTF_8);
        if (format == RdfFormat.JSON_LD) {
            JsonPrecheck.check(text, limits.nestingMax());
        } else {
            TurtlePrecheck.check(text, limits.nestingMax());
        }
        return text;
    }

    private static BadDocument toBadDocument(RuntimeException e, RdfTerms terms, ErrorCollector errors, String text) {
        RdfTerms.BadIri iri = terms.refused();
        if (iri != null) {
            String reason = "<" + iri.iri() + "> " + iri.reason();
            if (errors.lastLine() > 0 && errors.lastMessage().contains(iri.iri())) {
                return BadDocument.at(errors.lastLine(), errors.lastColumn(), reason);
            }
            int written = text.indexOf(iri.iri());
            return written < 0 ? BadDocument.anywhere(reason) : BadDocument.at(text, written, reason);
        }
        if (e instanceof BadDocument bad) {
            return bad;
        }
        if (e.getCause() instanceof BadDocument bad) {
            return bad;
        }
        return BadDocument.at(errors.lastLine(), errors.lastColumn(), String.valueOf(e.getMessage()));
    }

    private static JsonLdOptions jsonLdOptions() {
        return new JsonLdOptions((uri, options) -> {
            throw new JsonLdError(
                    JsonLdErrorCode.LOADING_REMOTE_CONTEXT_FAILED,
                    "'" + uri + "' is outside the document (nothing is fetched)");
        });
    }

    private static Lang lang(RdfFormat format) {
        return switch (format) {
            case TURTLE -> Lang.TURTLE;
            case N_TRIPLES -> Lang.NTRIPLES;
            case RDF_XML -> Lang.RDFXML;
            case JSON_LD -> Lang.JSONLD11;
        };
    }

    static String sha256(byte[] document) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(document));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /** Collects triples up to the limit. */
    private static final class Sink extends StreamRDFBase implements StreamRDF {

        private final Graph graph = GraphFactory.createDefaultGraph();
        private final int triplesMax;
        private final ErrorCollector errors;
        private int count;
        private boolean hasNamedGraphs;

        Sink(int triplesMax, ErrorCollector errors) {
            this.triplesMax = triplesMax;
            this.errors = errors;
        }

        @Override
        public void triple(Triple triple) {
            if (++count > triplesMax) {
                throw BadDocument.anywhere("more than " + triplesMax + " triples");
            }
            graph.add(triple);
        }

        @Override
        public void quad(Quad quad) {
            if (quad.isDefaultGraph()) {
                triple(quad.asTriple());
            } else if (!hasNamedGraphs) {
                hasNamedGraphs = true;
                errors.warning("the named graphs in the document are ignored", -1, -1);
            }
        }
    }

    /** Collects warnings and throws on the first error. */
    private static final class ErrorCollector implements ErrorHandler {

        private final List<String> warnings = new ArrayList<>();
        private int dropped;
        private String lastMessage = "";
        private long lastLine;
        private long lastColumn;

        @Override
        public void warning(String message, long line, long column) {
            note(message, line, column);
            if (warnings.size() < WARNINGS_MAX) {
                warnings.add(line < 1 ? message : "line " + line + ", column " + column + ": " + message);
            } else {
                dropped++;
            }
        }

        @Override
        public void error(String message, long line, long column) {
            note(message, line, column);
            throw BadDocument.at(line, column, message);
        }

        @Override
        public void fatal(String message, long line, long column) {
            error(message, line, column);
        }

        private void note(String message, long line, long column) {
            lastMessage = String.valueOf(message);
            lastLine = line;
            lastColumn = column;
        }

        String lastMessage() {
            return lastMessage;
        }

        long lastLine() {
            return lastLine;
        }

        long lastColumn() {
            return lastColumn;
        }

        List<String> warnings() {
            List<String> all = new ArrayList<>(warnings);
            if (dropped > 0) {
                all.add("and " + dropped + " more warnings");
            }
            return all;
        }
    }
}
