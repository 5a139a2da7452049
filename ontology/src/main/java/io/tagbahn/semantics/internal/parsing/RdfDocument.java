// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import com.apicatalog.jsonld.JsonLdError;
import com.apicatalog.jsonld.JsonLdErrorCode;
import com.apicatalog.jsonld.JsonLdOptions;
import com.apicatalog.jsonld.document.Document;
import com.apicatalog.jsonld.uri.UriValidationPolicy;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyLimits;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.SourceFormat;
import io.tagbahn.semantics.TaxonomySource;
import io.tagbahn.semantics.internal.syntax.BadDocument;
import io.tagbahn.semantics.internal.syntax.BaseIri;
import io.tagbahn.semantics.internal.syntax.DocumentText;
import io.tagbahn.semantics.internal.syntax.IriLimits;
import io.tagbahn.semantics.internal.syntax.IriMask;
import io.tagbahn.semantics.internal.syntax.JsonLdCost;
import io.tagbahn.semantics.internal.syntax.JsonPrecheck;
import io.tagbahn.semantics.internal.syntax.MeteredReader;
import io.tagbahn.semantics.internal.syntax.ParseMeter;
import io.tagbahn.semantics.internal.syntax.ParserMessages;
import io.tagbahn.semantics.internal.syntax.RdfTerms;
import io.tagbahn.semantics.internal.syntax.SchemaOrgContext;
import io.tagbahn.semantics.internal.syntax.StoredXml;
import io.tagbahn.semantics.internal.syntax.Strictness;
import io.tagbahn.semantics.internal.syntax.TripleTable;
import io.tagbahn.semantics.internal.syntax.TurtlePrecheck;
import io.tagbahn.semantics.internal.syntax.Warnings;
import io.tagbahn.semantics.internal.syntax.XmlPrecheck;
import io.tagbahn.text.Sha256;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.irix.IRIxResolver;
import org.apache.jena.riot.Lang;
import org.apache.jena.riot.RDFParser;
import org.apache.jena.riot.RDFParserBuilder;
import org.apache.jena.riot.lang.LangJSONLD11;
import org.apache.jena.riot.system.ErrorHandler;
import org.apache.jena.riot.system.StreamRDFBase;
import org.apache.jena.sparql.core.Quad;
import org.jspecify.annotations.Nullable;

/** The triples of one document. This is the only class that runs Jena's parsers, and it lets them fetch nothing. */
final class RdfDocument {

    private static final int PREFIXES_MAX = 1_000;
    private static final int LOCATED_MAX = 5;

    /** An entry in a hash table with its key, without the characters. */
    private static final long ENTRY_BYTES = 120;

    private final SourceFormat format;
    private final String text;
    private final Strictness strictness;
    private final int triplesMax;
    private final RdfTerms terms;
    private final Warnings warnings;

    private final ParseMeter meter;
    private final TripleTable triples;
    private Graph graph = Graph.emptyGraph;

    /** The first defects that dropped a triple, each with its position. Finding one takes a search of the text. */
    private final Map<RdfTerms.BadIri, String> located = new HashMap<>();

    private final Set<Node> graphNames = new HashSet<>();
    private final Map<String, String> prefixes = new TreeMap<>();
    private final Set<String> bases = new HashSet<>();
    private Optional<BadDocument> mistake = Optional.empty();
    private int count;
    private boolean hasDropped;
    private @Nullable Document schemaOrg;
    /** The first error of this class or the context loader. It is recorded because a parser may replace it. */
    private @Nullable BadDocument failure;

    private String lastMessage = "";
    private long lastLine;
    private long lastColumn;

    private RdfDocument(
            SourceFormat format,
            String text,
            Strictness strictness,
            OntologyLimits limits,
            UnaryOperator<String> datatypes,
            Warnings warnings,
            ParseMeter meter) {
        this.format = format;
        this.text = text;
        this.strictness = strictness;
        this.triplesMax = limits.triplesMax();
        this.terms = new RdfTerms(IriLimits.totalCharsMax(text.length()), strictness, datatypes, meter);
        this.meter = meter;
        this.triples = new TripleTable(meter);
        this.warnings = warnings;
    }

    /** Parses a document as every node does. */
    static RdfDocument strict(Iri base, RdfFormat format, byte[] document, OntologyLimits limits, ParseMeter meter) {
        String text;
        if (format == RdfFormat.RDF_XML) {
            text = XmlPrecheck.check(document, limits.nestingMax(), meter);
        } else {
            text = DocumentText.decode(document, StandardCharsets.UTF_8, meter);
            if (format == RdfFormat.JSON_LD) {
                JsonPrecheck.check(text, limits.nestingMax(), Lang.JSONLD11, base, meter);
            } else {
                TurtlePrecheck.check(text, limits.nestingMax(), meter);
            }
        }
        return new RdfDocument(
                        SourceFormat.of(format),
                        text,
                        Strictness.STRICT,
                        limits,
                        UnaryOperator.identity(),
                        new Warnings(),
                        meter)
                .parse(base, text);
    }

    /**
     * Parses a document that has passed the precheck of its format.
     *
     * @param text the document as written
     * @param repaired the same with its malformed IRIs {@linkplain IriMask masked}
     * @param datatypes resolves the relative datatype IRIs, in document order
     */
    static RdfDocument lenient(
            Iri base,
            SourceFormat format,
            String text,
            String repaired,
            UnaryOperator<String> datatypes,
            OntologyLimits limits,
            Warnings warnings,
            ParseMeter meter) {
        RdfDocument document = new RdfDocument(format, text, Strictness.LENIENT, limits, datatypes, warnings, meter);
        if (format == SourceFormat.JSON_LD) {
            meter.charge(ParseMeter.BUFFER_BYTES_PER_CHAR * Math.max(0, repaired.length() - text.length()));
            JsonPrecheck.check(text, limits.nestingMax(), Lang.JSONLD11, base, meter);
            JsonLdCost.spend(repaired, base, document.jsonLdOptions(), meter);
        }
        return document.parse(base, repaired);
    }

    Graph graph() {
        return graph;
    }

    /** Returns the triples in document order. */
    Stream<Triple> inOrder() {
        return triples.inOrder();
    }

    Set<Node> graphNames() {
        return graphNames;
    }

    Map<String, String> prefixes() {
        return prefixes;
    }

    Set<String> bases() {
        return bases;
    }

    /** See {@link SourceNotes#mistake}. */
    Optional<BadDocument> mistake() {
        return mistake;
    }

    /** Returns whether a lenient parse left out a defective triple. */
    boolean hasDropped() {
        return hasDropped;
    }

    /** Returns whether the document needs the built-in context of schema.org. */
    boolean usesSchemaOrg() {
        return schemaOrg != null;
    }

    Ontology toOntology(Iri iri, byte[] document, List<String> otherWarnings) {
        List<String> all = new ArrayList<>(otherWarnings);
        all.addAll(warnings.list());
        all.addAll(VocabularyLint.of(graph));
        return new Ontology(
                iri,
                Sha256.of(document),
                document.length,
                TaxonomySource.isCompiled(document),
                graph,
                prefixes,
                all,
                meter);
    }

    private RdfDocument parse(Iri base, String source) {
        try {
            BaseIri baseIri = BaseIri.of(base.value());
            RDFParserBuilder parser = RDFParser.create()
                    .forceLang(lang(format))
                    .checking(true)
                    .factory(terms)
                    .errorHandler(new Errors(source));
            if (format != SourceFormat.N_TRIPLES && format != SourceFormat.N_QUADS && format != SourceFormat.RDF_JSON) {
                parser.resolver(
                        IRIxResolver.create(baseIri).allowRelative(false).build());
            }
            if (format == SourceFormat.JSON_LD) {
                // The options cache loaded contexts, so each document gets new ones.
                JsonLdOptions options = jsonLdOptions();
                options.setBase(URI.create(baseIri.str()));
                parser.set(LangJSONLD11.JSONLD_OPTIONS, options);
            }
            String input = format == SourceFormat.RDF_XML ? prepareXml(source, baseIri, parser) : source;
            MeteredReader metered = new MeteredReader(input, lang(format), meter);
            parser.source(metered).parse(new Sink(metered));
        } catch (RuntimeException e) {
            meter.throwIfExhausted();
            throw toBadDocument(e, source);
        }
        graph = triples.toGraph();
        return this;
    }

    private String prepareXml(String source, BaseIri base, RDFParserBuilder parser) {
        StoredXml xml = new StoredXml(source, base, meter);
        xml.declaredBase().ifPresent(bases::add);
        terms.resolveAliases(xml::original);
        if (!xml.isRewritten()) {
            parser.base(base.str());
        }
        return xml.text();
    }

    static Lang lang(SourceFormat format) {
        return switch (format) {
            case TURTLE, N3 -> Lang.TURTLE;
            case N_TRIPLES -> Lang.NTRIPLES;
            case RDF_XML -> Lang.RDFXML;
            case JSON_LD -> Lang.JSONLD11;
            case TRIG -> Lang.TRIG;
            case N_QUADS -> Lang.NQUADS;
            case TRIX -> Lang.TRIX;
            case RDF_JSON -> Lang.RDFJSON;
        };
    }

    private JsonLdOptions jsonLdOptions() {
        JsonLdOptions options = new JsonLdOptions((uri, loading) -> loadContext(uri));
        if (strictness == Strictness.LENIENT) {
            options.setUriValidation(UriValidationPolicy.SchemeOnly);
        }
        return options;
    }

    private Document loadContext(URI uri) throws JsonLdError {
        try {
            if (!SchemaOrgContext.hasAddress(uri.toString())) {
                throw remoteContext(uri);
            }
            if (schemaOrg == null) {
                schemaOrg = SchemaOrgContext.forDocument(text, meter);
            }
            return schemaOrg;
        } catch (BadDocument e) {
            failure = e;
            throw new JsonLdError(JsonLdErrorCode.LOADING_REMOTE_CONTEXT_FAILED, e);
        }
    }

    private static BadDocument remoteContext(URI uri) {
        boolean meansSchemaOrg =
                "schema.org".equalsIgnoreCase(uri.getHost()) || "www.schema.org".equalsIgnoreCase(uri.getHost());
        return BadDocument.anywhere("the JSON-LD context '" + Warnings.shown(IriMask.unmask(uri.toString()))
                + "' is outside the document (nothing is fetched); "
                + (meansSchemaOrg
                        ? "write \"@context\": \"https://schema.org\", which is built in"
                        : "copy it into @context, or convert the file with Jena's 'riot --output=turtle FILE'"));
    }

    private BadDocument toBadDocument(RuntimeException e, String source) {
        RdfTerms.BadIri iri = terms.refused();
        if (iri != null) {
            return lastLine > 0 && lastMessage.contains(iri.iri())
                    ? BadDocument.at(lastLine, lastColumn, iri.toString())
                    : atFirstUse(iri);
        }
        if (e instanceof BadDocument bad) {
            return failure != null ? failure : bad;
        }
        return failure != null ? failure : syntaxError(String.valueOf(e.getMessage()), source, lastLine, lastColumn);
    }

    private BadDocument syntaxError(String message, String source, long line, long column) {
        return format == SourceFormat.JSON_LD
                ? ParserMessages.jsonLdError(message, source, line, column)
                : ParserMessages.error(format.toString(), message, source, line, column);
    }

    private BadDocument atFirstUse(RdfTerms.BadIri iri) {
        boolean isXmlOrJson = format.nearest() == RdfFormat.RDF_XML || format.nearest() == RdfFormat.JSON_LD;
        int written = IriMask.find(iri.iri(), text, isXmlOrJson);
        return written < 0 ? BadDocument.anywhere(iri.toString()) : BadDocument.at(text, written, iri.toString());
    }

    private BadDocument fail(BadDocument error) {
        if (failure == null) {
            failure = error;
        }
        return failure;
    }

    /** Collects triples up to the limit. */
    private final class Sink extends StreamRDFBase {

        private final MeteredReader source;

        Sink(MeteredReader source) {
            this.source = source;
        }

        @Override
        public void triple(Triple triple) {
            if (++count > triplesMax) {
                throw fail(BadDocument.anywhere("more than " + triplesMax + " triples"));
            }
            source.consumed();
            if (strictness == Strictness.STRICT || isSound(triple)) {
                triples.add(triple);
            } else {
                hasDropped = true;
            }
        }

        /** A defect is an error in an axiom, and a warning in any other triple. */
        private boolean isSound(Triple triple) {
            for (Node node : List.of(triple.getSubject(), triple.getPredicate(), triple.getObject())) {
                RdfTerms.BadIri defect = terms.defect(node);
                if (defect != null && VocabularyLint.isUsedForMatching(triple.getPredicate())) {
                    throw fail(atFirstUse(defect));
                }
                if (defect != null) {
                    if (mistake.isEmpty() && !mayBeText(node, triple)) {
                        mistake = Optional.of(atFirstUse(defect));
                    }
                    if (located.size() < LOCATED_MAX) {
                        located.computeIfAbsent(
                                defect, first -> atFirstUse(first).position());
                    }
                    warnings.add(
                            "triples with a malformed term",
                            "ignored a triple, because " + defect + located.getOrDefault(defect, ""));
                    return false;
                }
            }
            return true;
        }

        /** A JSON-LD context can turn a value that was meant as text, such as the unit {@code %}, into an IRI. */
        private boolean mayBeText(Node node, Triple triple) {
            return format == SourceFormat.JSON_LD
                    && node.isURI()
                    && !node.equals(triple.getSubject())
                    && !node.equals(triple.getPredicate());
        }

        @Override
        public void quad(Quad quad) {
            if (quad.isTriple() || quad.isDefaultGraph()) {
                triple(quad.asTriple());
            } else if (strictness == Strictness.LENIENT) {
                meter.charge(graphNames.add(quad.getGraph()) ? 2 * ENTRY_BYTES : 0);
                triple(quad.asTriple());
            } else {
                warnings.add("named graphs", "the named graphs in the document are ignored");
            }
        }

        @Override
        public void base(String base) {
            // A resolved base keeps the one before it.
            meter.charge(8 * (ENTRY_BYTES + base.length()));
            meter.spend(base.length(), RdfTerms.LONG_IRIS);
            if (format != SourceFormat.RDF_XML) {
                bases.add(base);
            }
        }

        /** The stored format has no directives in N-Triples. */
        @Override
        public void version(String version) {
            if (format == SourceFormat.N_TRIPLES) {
                throw fail(BadDocument.anywhere("not valid N-Triples: VERSION is not part of RDF 1.1"));
            }
        }

        @Override
        public void prefix(String prefix, String iri) {
            // The parser keeps every prefix, however many there are.
            meter.charge(2 * (ENTRY_BYTES + prefix.length() + iri.length()));
            meter.spend(iri.length(), RdfTerms.LONG_IRIS);
            if (prefixes.size() < PREFIXES_MAX && StoredXml.isOriginal(prefix)) {
                prefixes.put(prefix, iri);
            }
        }
    }

    /** Throws on the first error. Warnings only give a position: {@link VocabularyLint} reports what matters. */
    private final class Errors implements ErrorHandler {

        private final String source;

        Errors(String source) {
            this.source = source;
        }

        @Override
        public void warning(String message, long line, long column) {
            lastMessage = String.valueOf(message);
            lastLine = line;
            lastColumn = column;
        }

        @Override
        public void error(String message, long line, long column) {
            warning(message, line, column);
            throw fail(syntaxError(lastMessage, source, line, column));
        }

        @Override
        public void fatal(String message, long line, long column) {
            error(message, line, column);
        }
    }
}
