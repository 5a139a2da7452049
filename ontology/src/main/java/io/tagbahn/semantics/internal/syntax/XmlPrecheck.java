// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import io.tagbahn.model.Iri;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParser;
import javax.xml.parsers.SAXParserFactory;
import org.apache.jena.irix.IRIException;
import org.apache.jena.vocabulary.RDF;
import org.jspecify.annotations.Nullable;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.Locator;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.XMLReader;
import org.xml.sax.ext.DefaultHandler2;
import org.xml.sax.ext.Locator2;

/**
 * Checks RDF/XML before Jena parses it, with fixed limits on entities and nesting. The JVM's own limits are not used,
 * because their defaults differ between releases of Java.
 *
 * <p>Jena receives the text with its entities expanded and without the DOCTYPE, so no entity is ever expanded under
 * other limits.
 */
public final class XmlPrecheck {

    /** Maximum entity references per stored document. */
    public static final int ENTITY_REFERENCES_MAX = 20_000;

    /** Maximum total length of a stored document's expanded entities. */
    static final int ENTITY_CHARACTERS_MAX = 2_000_000;

    /** A user's file may have one entity reference for every two characters, up to this number. */
    private static final int FILE_REFERENCES_MAX = 5_000_000;

    /** The entities of a user's file may expand to this many times its length, up to the size limit. */
    private static final long FILE_EXPANSION_FACTOR = 8;

    /** Maximum entities of a user's file that refer to other entities. This bounds the parser's recursion. */
    private static final int NESTED_ENTITIES_MAX = 100;

    /** Maximum total length of the resolved {@code xml:base} and relative {@code rdf:datatype} values of a file. */
    private static final int RESOLVED_CHARS_MAX = 64 << 20;

    private static final Pattern LEADING_SPACE = Pattern.compile("^(\\s++)(<\\?xml\\s[^>]*+>)");

    /**
     * Maximum element nesting. Jena's parser runs under the JVM's limits, which are 100 levels and 200 attributes since
     * Java 24, and all nodes must accept the same documents.
     */
    public static final int NESTING_MAX = 100;

    /** A reference to an entity that is not predefined. */
    private static final Pattern REFERENCE = Pattern.compile("&(?!#|(?:lt|gt|amp|quot|apos);)([^&;]*+);");

    /** An entry in the parser's tables, without its characters. */
    private static final long NAME_BYTES = 300;

    private static final int ATTRIBUTES_MAX = 200;
    private static final int NAME_CHARACTERS_MAX = 1_000;
    private static final String NO_LIMIT = "0";
    private static final String LIMIT = "http://www.oracle.com/xml/jaxp/properties/";
    private static final String SAX_FEATURE = "http://xml.org/sax/features/";

    private XmlPrecheck() {}

    /**
     * A text without DOCTYPE and entities.
     *
     * @param datatypes resolves the relative {@code rdf:datatype} values, which Jena does not; call it in document
     *     order
     */
    public record Expanded(String text, UnaryOperator<String> datatypes) {}

    /** Checks a stored document and returns its text without DOCTYPE and entities. */
    public static String check(byte[] document, int nestingMax, ParseMeter meter) {
        meter.requireBuffer(document.length);
        Handler handler = new Handler(nestingMax, null, ENTITY_REFERENCES_MAX, ENTITY_CHARACTERS_MAX, meter);
        InputSource source = new InputSource(new ByteArrayInputStream(document));
        parse(source, "", handler, ENTITY_REFERENCES_MAX, ENTITY_CHARACTERS_MAX);
        return handler.expanded(DocumentText.decode(document, handler.charset(), meter));
    }

    /** Checks a user's file, with entity limits that grow with its size. Malformed IRIs are left to the caller. */
    public static Expanded expand(String file, Iri base, int bytesMax, int nestingMax, ParseMeter meter) {
        meter.requireBuffer(file.length());
        // XML allows nothing before its declaration. Moving the space keeps the line numbers.
        String text = LEADING_SPACE.matcher(file).replaceFirst("$2$1");
        int charactersMax =
                (int) Math.max(ENTITY_CHARACTERS_MAX, Math.min(bytesMax, FILE_EXPANSION_FACTOR * text.length()));
        Handler handler = new Handler(nestingMax, base, referencesInOneTag(text), charactersMax, meter);
        parse(
                new InputSource(new StringReader(text)),
                text,
                handler,
                Math.max(ENTITY_REFERENCES_MAX, Math.min(FILE_REFERENCES_MAX, text.length() / 2)),
                charactersMax);
        return new Expanded(handler.expanded(text), handler::datatype);
    }

    /** Reports the events of a checked text without entities. Namespace declarations count as attributes. */
    static void read(String text, DefaultHandler2 handler) {
        try {
            XMLReader reader = reader(handler, NO_LIMIT, NO_LIMIT);
            reader.setFeature(SAX_FEATURE + "namespace-prefixes", true);
            reader.parse(new InputSource(new StringReader(text)));
        } catch (SAXParseException e) {
            throw error(e, text, e.getLineNumber(), e.getColumnNumber());
        } catch (SAXException | IOException e) {
            throw error(e, text, 0, 0);
        }
    }

    /** Returns the most references between one {@code <} and the next. */
    private static int referencesInOneTag(String text) {
        int most = 0;
        int count = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            count = c == '<' ? 0 : c == '&' ? count + 1 : count;
            most = Math.max(most, count);
        }
        return most;
    }

    private static void parse(InputSource source, String text, Handler handler, int referencesMax, int charactersMax) {
        try {
            reader(handler, Integer.toString(referencesMax), Integer.toString(charactersMax))
                    .parse(source);
        } catch (SAXParseException e) {
            throw error(e, text, e.getLineNumber(), e.getColumnNumber());
        } catch (SAXException | IOException e) {
            throw error(e, text, handler.line(), handler.column());
        }
    }

    private static BadDocument error(Exception e, String text, long line, long column) {
        return ParserMessages.error("RDF/XML", String.valueOf(e.getMessage()), text, line, column);
    }

    private static XMLReader reader(DefaultHandler2 handler, String referencesMax, String charactersMax)
            throws SAXException {
        try {
            SAXParserFactory factory = SAXParserFactory.newDefaultInstance();
            factory.setNamespaceAware(true);
            SAXParser parser = factory.newSAXParser();
            parser.setProperty(LIMIT + "entityExpansionLimit", referencesMax);
            parser.setProperty(LIMIT + "entityReplacementLimit", NO_LIMIT);
            parser.setProperty(LIMIT + "totalEntitySizeLimit", charactersMax);
            parser.setProperty(LIMIT + "maxGeneralEntitySizeLimit", charactersMax);
            parser.setProperty(LIMIT + "maxParameterEntitySizeLimit", charactersMax);
            parser.setProperty(LIMIT + "elementAttributeLimit", Integer.toString(ATTRIBUTES_MAX));
            parser.setProperty(LIMIT + "maxXMLNameLimit", Integer.toString(NAME_CHARACTERS_MAX));
            // The handler checks the depth itself, with a better message.
            parser.setProperty(LIMIT + "maxElementDepth", NO_LIMIT);
            XMLReader reader = parser.getXMLReader();
            reader.setFeature(SAX_FEATURE + "external-general-entities", false);
            reader.setFeature(SAX_FEATURE + "external-parameter-entities", false);
            reader.setFeature("http://apache.org/xml/features/nonvalidating/load-external-dtd", false);
            reader.setProperty("http://xml.org/sax/properties/lexical-handler", handler);
            reader.setProperty("http://xml.org/sax/properties/declaration-handler", handler);
            reader.setProperty("http://apache.org/xml/properties/locale", Locale.ROOT);
            reader.setContentHandler(handler);
            reader.setEntityResolver(handler);
            reader.setErrorHandler(handler);
            return reader;
        } catch (ParserConfigurationException e) {
            throw new IllegalStateException("the JDK's XML parser lacks namespaces", e);
        }
    }

    /** Checks the SAX events of one document. */
    private static final class Handler extends DefaultHandler2 {

        private final int nestingMax;
        private final int referencesInOneTag;
        private final int charactersMax;
        private final ParseMeter meter;
        private final Set<String> names = new HashSet<>();
        private final Map<String, Long> entityChars = new HashMap<>();
        private long longestEntity;
        private final Map<String, String> entities = new HashMap<>();
        private @Nullable Locator locator;
        private @Nullable String encoding;
        private boolean hasDocType;
        private int nesting;
        private int nestedEntities;
        private long resolvedChars;
        /** The base IRI of each open element. Empty for a stored document. */
        private final Deque<String> bases = new ArrayDeque<>();

        private final Map<String, Deque<String>> datatypes = new HashMap<>();

        /** @param base the base IRI of a user's file; null for a stored document */
        Handler(int nestingMax, @Nullable Iri base, int referencesInOneTag, int charactersMax, ParseMeter meter) {
            this.referencesInOneTag = referencesInOneTag;
            this.charactersMax = charactersMax;
            this.meter = meter;
            this.nestingMax = Math.min(nestingMax, NESTING_MAX);
            if (base != null) {
                bases.push(base.value());
            }
        }

        private boolean isLenient() {
            return !bases.isEmpty();
        }

        String expanded(String text) {
            return hasDocType ? new EntityExpansion(text, entities, meter).expanded() : text;
        }

        String datatype(String written) {
            Deque<String> resolved = datatypes.get(written);
            return resolved == null || resolved.isEmpty() ? written : resolved.remove();
        }

        long line() {
            return locator == null ? 0 : locator.getLineNumber();
        }

        long column() {
            return locator == null ? 0 : locator.getColumnNumber();
        }

        Charset charset() {
            return encoding == null ? StandardCharsets.UTF_8 : Charset.forName(encoding);
        }

        @Override
        public void setDocumentLocator(Locator locator) {
            this.locator = locator;
        }

        @Override
        public void startDTD(String name, @Nullable String publicId, @Nullable String systemId) {
            hasDocType = true;
            if (publicId != null || systemId != null) {
                throw invalid("a DOCTYPE outside the document (nothing is fetched)");
            }
        }

        @Override
        public void internalEntityDecl(String name, String value) {
            if (value.indexOf('<') >= 0) {
                throw invalid("the entity '" + name + "' contains markup");
            }
            if (isLenient() && value.indexOf('&') >= 0 && ++nestedEntities > NESTED_ENTITIES_MAX) {
                throw invalid("more than " + NESTED_ENTITIES_MAX + " entities refer to other entities");
            }
            // The first declaration binds (XML 1.0, section 4.2).
            entities.putIfAbsent(name, value);
            meter.charge(2 * NAME_BYTES + 4L * (name.length() + value.length()));
            long chars = value.length();
            for (Matcher reference = REFERENCE.matcher(value); reference.find(); ) {
                chars += entityChars.getOrDefault(reference.group(1), (long) charactersMax);
            }
            entityChars.putIfAbsent(name, Math.min(chars, charactersMax));
            longestEntity = Math.max(longestEntity, Math.min(chars, charactersMax));
            // The parser builds the attributes of a tag in memory, with their entities expanded.
            meter.requireBuffer(Math.min(charactersMax, longestEntity * referencesInOneTag));
        }

        @Override
        public void elementDecl(String name, String model) {
            meter.charge(NAME_BYTES * (1L + model.length()));
        }

        @Override
        public void processingInstruction(String target, String data) {
            chargeName(target);
        }

        /** The parser keeps every distinct name, and so does Jena's. */
        private void chargeName(String name) {
            if (names.add(name)) {
                meter.charge(NAME_BYTES + 8L * name.length());
            }
        }

        @Override
        public void externalEntityDecl(String name, @Nullable String publicId, String systemId) {
            throw invalid("the entity '" + name + "' is outside the document (nothing is fetched)");
        }

        @Override
        public void attributeDecl(
                String element, String attribute, String type, @Nullable String mode, @Nullable String value) {
            throw invalid("attributes declared in the DOCTYPE are not allowed");
        }

        @Override
        public void skippedEntity(String name) {
            throw invalid("the entity '" + name + "' is not declared in the document");
        }

        @Override
        public InputSource resolveEntity(
                @Nullable String name, @Nullable String publicId, @Nullable String baseUri, @Nullable String systemId) {
            throw invalid("'" + systemId + "' is outside the document (nothing is fetched)");
        }

        @Override
        public void error(SAXParseException e) throws SAXException {
            throw e;
        }

        @Override
        public void fatalError(SAXParseException e) throws SAXException {
            throw e;
        }

        @Override
        public void startPrefixMapping(String prefix, String uri) {
            chargeName(prefix);
            chargeName(uri);
            checkIri(uri);
        }

        @Override
        public void startElement(String uri, String localName, String qName, Attributes attributes) {
            // Unlike in startDocument, the parser has detected the encoding by now.
            if (encoding == null && locator instanceof Locator2 located) {
                encoding = located.getEncoding();
            }
            if (++nesting > nestingMax) {
                throw invalid("nested deeper than " + nestingMax + " levels");
            }
            chargeName(qName);
            for (int i = 0; i < attributes.getLength(); i++) {
                chargeName(attributes.getQName(i));
            }
            if (isLenient()) {
                resolveDatatype(attributes);
                return;
            }
            for (int i = 0; i < attributes.getLength(); i++) {
                switch (attributes.getQName(i)) {
                    case "rdf:about", "rdf:resource", "rdf:datatype", "xml:base" -> checkIri(attributes.getValue(i));
                    default -> {
                        // Other attributes cannot contain an IRI.
                    }
                }
            }
        }

        @Override
        public void endElement(String uri, String localName, String qName) {
            nesting--;
            bases.poll();
        }

        private void resolveDatatype(Attributes attributes) {
            String base = attributes.getValue("xml:base");
            bases.push(base == null ? bases.element() : resolved(base));
            String datatype = attributes.getValue(RDF.uri, "datatype");
            if (datatype != null && datatype.indexOf(':') < 0) {
                datatypes.computeIfAbsent(datatype, fresh -> new ArrayDeque<>()).add(resolved(datatype));
            }
        }

        private String resolved(String reference) {
            if (bases.element().length() > IriLimits.CHARS_MAX) {
                throw invalid("a base IRI exceeds the limit of " + IriLimits.CHARS_MAX + " characters");
            }
            try {
                String resolved = BaseIri.of(bases.element()).resolve(reference).str();
                meter.charge(NAME_BYTES + resolved.length());
                resolvedChars += resolved.length();
                if (resolvedChars > RESOLVED_CHARS_MAX) {
                    throw invalid("the base and datatype IRIs have more than " + RESOLVED_CHARS_MAX + " characters");
                }
                return resolved;
            } catch (IRIException e) {
                return reference;
            }
        }

        private void checkIri(String iri) {
            String head = iri.substring(0, Math.min(iri.length(), 12)).toLowerCase(Locale.ROOT);
            if (head.startsWith("_:")) {
                throw invalid("'" + Warnings.shown(iri) + "' is not an IRI (a blank node is named with rdf:nodeID)");
            }
            if (head.startsWith("javascript:") || head.startsWith("vbscript:") || head.startsWith("data:")) {
                throw invalid("'" + Warnings.shown(iri) + "' has a scheme that a browser would execute");
            }
        }

        private BadDocument invalid(String what) {
            return BadDocument.at(line(), column(), what);
        }
    }
}
