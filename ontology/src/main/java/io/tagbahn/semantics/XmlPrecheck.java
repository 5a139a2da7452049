// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParser;
import javax.xml.parsers.SAXParserFactory;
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
 * because their defaults differ between Java 17 and 25.
 *
 * <p>Jena receives the text with its entities expanded and without the DOCTYPE, so no entity is ever expanded under
 * other limits.
 */
final class XmlPrecheck {

    /** Maximum entity references per document. */
    static final int ENTITY_REFERENCES_MAX = 20_000;

    /** Maximum total length of a document's expanded entities. */
    static final int ENTITY_CHARACTERS_MAX = 2_000_000;

    /**
     * Maximum element nesting. Jena's parser runs under the JVM's limits, which are 100 levels and 200 attributes since
     * Java 24, and all nodes must accept the same documents.
     */
    static final int NESTING_MAX = 100;

    private static final int ATTRIBUTES_MAX = 200;
    private static final int NAME_CHARACTERS_MAX = 1_000;
    private static final String NO_LIMIT = "0";
    private static final String LIMIT = "http://www.oracle.com/xml/jaxp/properties/";
    private static final String SAX_FEATURE = "http://xml.org/sax/features/";

    private XmlPrecheck() {}

    /** Checks a document and returns its text without DOCTYPE and entities. */
    static String check(byte[] document, int nestingMax) {
        Handler handler = new Handler(Math.min(nestingMax, NESTING_MAX));
        try {
            reader(handler).parse(new InputSource(new ByteArrayInputStream(document)));
        } catch (SAXParseException e) {
            throw BadDocument.at(e.getLineNumber(), e.getColumnNumber(), String.valueOf(e.getMessage()));
        } catch (SAXException | IOException e) {
            throw BadDocument.at(handler.line(), handler.column(), String.valueOf(e.getMessage()));
        }
        String text = DocumentText.decode(document, handler.charset());
        return handler.hasDocType ? new EntityExpansion(text, handler.entities).expanded() : text;
    }

    private static XMLReader reader(Handler handler) throws SAXException {
        try {
            SAXParserFactory factory = SAXParserFactory.newDefaultInstance();
            factory.setNamespaceAware(true);
            SAXParser parser = factory.newSAXParser();
            parser.setProperty(LIMIT + "entityExpansionLimit", Integer.toString(ENTITY_REFERENCES_MAX));
            parser.setProperty(LIMIT + "totalEntitySizeLimit", Integer.toString(ENTITY_CHARACTERS_MAX));
            parser.setProperty(LIMIT + "maxGeneralEntitySizeLimit", Integer.toString(ENTITY_CHARACTERS_MAX));
            parser.setProperty(LIMIT + "maxParameterEntitySizeLimit", Integer.toString(ENTITY_CHARACTERS_MAX));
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
        private final Map<String, String> entities = new HashMap<>();
        private @Nullable Locator locator;
        private @Nullable String encoding;
        private boolean hasDocType;
        private int nesting;

        Handler(int nestingMax) {
            this.nestingMax = nestingMax;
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
            // The first declaration binds (XML 1.0, section 4.2).
            entities.putIfAbsent(name, value);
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
        }

        private void checkIri(String iri) {
            String head = iri.substring(0, Math.min(iri.length(), 12)).toLowerCase(Locale.ROOT);
            if (head.startsWith("_:")) {
                throw invalid("'" + iri + "' is not an IRI (a blank node is named with rdf:nodeID)");
            }
            if (head.startsWith("javascript:") || head.startsWith("vbscript:") || head.startsWith("data:")) {
                throw invalid("'" + iri + "' has a scheme that a browser would execute");
            }
        }

        private BadDocument invalid(String what) {
            return BadDocument.at(line(), column(), what);
        }
    }
}
