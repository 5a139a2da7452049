// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import static javax.xml.XMLConstants.XMLNS_ATTRIBUTE;
import static javax.xml.XMLConstants.XML_NS_URI;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.jena.irix.IRIException;
import org.apache.jena.irix.IRIs;
import org.apache.jena.irix.IRIx;
import org.jspecify.annotations.Nullable;
import org.xml.sax.Attributes;
import org.xml.sax.Locator;
import org.xml.sax.ext.DefaultHandler2;
import org.xml.sax.ext.Locator2;

/**
 * Makes Jena read RDF/XML as the stored format defines it. Most documents are passed on as they are. The others are
 * written again, line for line, with these changes:
 *
 * <ul>
 *   <li>Jena's parser of RDF/XML cannot use a {@link BaseIri}, so each IRI is resolved here and replaced with an alias.
 *   <li>The attributes of {@code rdf:RDF} that mean nothing are left out.
 *   <li>An element that has its value in its attributes is closed at once. Its children belong to its parent.
 *   <li>The names that RDF 1.2 adds to the syntax are disguised, so that they remain ordinary properties.
 * </ul>
 */
public final class StoredXml {

    private static final String RDF = "http://www.w3.org/1999/02/22-rdf-syntax-ns#";
    private static final String ITS = "http://www.w3.org/2005/11/its";
    private static final Set<String> RDF_1_2 =
            Set.of(RDF + "version", RDF + "annotation", RDF + "annotationNodeID", ITS + "version", ITS + "dir");
    private static final Set<String> SYNTAX_ATTRIBUTES =
            Set.of("RDF", "ID", "about", "parseType", "resource", "nodeID", "datatype");

    private static final String ALIAS = "x-tagbahn-alias:";
    private static final String DISGUISE = "x-tagbahn-disguise";
    private static final long ALIAS_BYTES = 120;

    private final ParseMeter meter;
    private final List<String> iris = new ArrayList<>();
    private final Map<String, String> aliases = new HashMap<>();
    private @Nullable String declaredBase;
    private String text;
    private boolean isRewritten;
    private boolean hasIds;

    /** @param text well-formed XML without entities of its own */
    public StoredXml(String text, BaseIri base, ParseMeter meter) {
        this.meter = meter;
        this.text = text;
        Rewriter trial = new Rewriter(base, new XmlOutput(meter, false));
        XmlPrecheck.read(text, trial);
        if (trial.differs) {
            isRewritten = true;
            XmlOutput out = new XmlOutput(meter, true);
            XmlPrecheck.read(text, new Rewriter(base, out));
            this.text = out.text();
        }
    }

    /** Returns the text for Jena. */
    public String text() {
        return text;
    }

    /** Returns whether the text has no relative IRIs, and so must be parsed without a base. */
    public boolean isRewritten() {
        return isRewritten;
    }

    /** Returns the {@code xml:base} of {@code rdf:RDF}, as it is written. */
    public Optional<String> declaredBase() {
        return Optional.ofNullable(declaredBase);
    }

    /** Returns whether the document's author has declared this prefix. */
    public static boolean isOriginal(String prefix) {
        return !prefix.startsWith(DISGUISE);
    }

    /** Returns the IRI that an IRI of the text stands for. */
    public String original(String iri) {
        if (!isRewritten || !iri.startsWith(ALIAS)) {
            return iri;
        }
        int fragment = iri.indexOf('#');
        int end = fragment < 0 ? iri.length() : fragment;
        return iris.get(Integer.parseInt(iri, ALIAS.length(), end, 10)) + iri.substring(end);
    }

    private String alias(String iri) {
        return !isRewritten
                ? iri
                : aliases.computeIfAbsent(iri, _ -> {
                    meter.charge(ALIAS_BYTES + 2L * iri.length());
                    iris.add(iri);
                    return ALIAS + (iris.size() - 1);
                });
    }

    /** What the children of an element are. */
    private enum Content {
        ROOT,
        NODES,
        PROPERTIES,
        LITERAL
    }

    /** An open element. */
    private static final class Element {

        private Content content;
        private BaseIri base;
        /** The base that Jena has in the original text. */
        private @Nullable IRIx jenaBase;
        /** The alias that is the base in the new text. */
        private String writtenBase = "";
        /** Whether the new text has closed the element already. */
        private boolean isClosed;
        /** The namespaces and the language that a closed element gives its children. */
        private Map<String, String> scope = Map.of();
        /** Where the {@code rdf:ID} of a collection is in the new text, until the collection has an item. */
        private int idOfEmptyCollection = -1;

        Element(Content content, BaseIri base) {
            this.content = content;
            this.base = base;
        }
    }

    private final class Rewriter extends DefaultHandler2 {

        private final XmlOutput out;
        private final Deque<Element> open = new ArrayDeque<>();
        private @Nullable Locator locator;
        private boolean differs;

        Rewriter(BaseIri base, XmlOutput out) {
            this.out = out;
            Element document = new Element(Content.ROOT, base);
            try {
                document.jenaBase = IRIx.create(IRIs.toBase(base.str()));
                differs = !document.jenaBase.str().equals(base.str());
            } catch (IRIException e) {
                differs = true;
            }
            open.push(document);
        }

        @Override
        public void setDocumentLocator(Locator newLocator) {
            locator = newLocator;
        }

        @Override
        public void startPrefixMapping(String prefix, String namespace) {
            if (namespace.startsWith(ALIAS)) {
                throw invalid("the namespace " + Warnings.quoted(namespace) + " is reserved");
            }
        }

        @Override
        public void startElement(String namespace, String localName, String qName, Attributes attributes) {
            Element parent = open.element();
            Element element = new Element(Content.LITERAL, parent.base);
            element.jenaBase = parent.jenaBase;
            element.writtenBase = parent.writtenBase;
            open.push(element);
            parent.idOfEmptyCollection = -1;
            differs |= parent.isClosed;
            if (parent.content == Content.ROOT && locator instanceof Locator2 located) {
                out.declaration(located.getXMLVersion());
            }
            Map<String, String> written = new LinkedHashMap<>(parent.scope);
            String name = qName;
            if (parent.content == Content.LITERAL) {
                for (int i = 0; i < attributes.getLength(); i++) {
                    written.put(attributes.getQName(i), attributes.getValue(i));
                }
            } else {
                boolean isRdf = parent.content == Content.ROOT && RDF.equals(namespace) && localName.equals("RDF");
                name = name(namespace, localName, qName, written);
                readBase(element, attributes.getValue(XML_NS_URI, "base"), parent.content, isRdf);
                // Each base takes memory in Jena, so the elements that share one in the original text still do.
                if (hasIds && (parent.content == Content.ROOT || attributes.getIndex(XML_NS_URI, "base") >= 0)) {
                    declareBase(element, written);
                }
                if (isRdf) {
                    element.content = Content.NODES;
                    copyRootAttributes(attributes, written);
                } else {
                    copyAttributes(parent, element, attributes, written);
                }
            }
            out.startTag(name, written, locator == null ? 0 : locator.getLineNumber());
            if (parent.content == Content.PROPERTIES) {
                endPropertyTag(element, attributes, written);
            }
            if (element.isClosed) {
                element.writtenBase = parent.writtenBase;
                out.endTag();
            }
        }

        private void readBase(Element element, @Nullable String base, Content place, boolean isRdf) {
            if (base == null) {
                return;
            }
            if (isRdf) {
                declaredBase = base;
            }
            differs |= place == Content.ROOT && !isRdf;
            // The format applies a relative base of rdf:RDF three times.
            for (int times = isRdf ? 3 : 1; times > 0; times--) {
                BaseIri resolved = resolve(element, base);
                element.jenaBase = byJena(element, base);
                element.base = resolved;
            }
        }

        private void copyRootAttributes(Attributes attributes, Map<String, String> written) {
            for (int i = 0; i < attributes.getLength(); i++) {
                String qName = attributes.getQName(i);
                if (isScope(qName)) {
                    written.put(qName, attributes.getValue(i));
                } else {
                    differs |= !qName.equals("xml:base");
                }
            }
        }

        private void copyAttributes(
                Element parent, Element element, Attributes attributes, Map<String, String> written) {
            boolean isProperty = parent.content == Content.PROPERTIES;
            element.content = isProperty ? content(attributes.getValue(RDF, "parseType")) : Content.PROPERTIES;
            for (int i = 0; i < attributes.getLength(); i++) {
                String qName = attributes.getQName(i);
                String value = attributes.getValue(i);
                switch (attributes.getURI(i).equals(RDF) ? attributes.getLocalName(i) : "") {
                    case "about" -> value = isProperty ? value : reference(element, value);
                    case "resource", "type" -> value = reference(element, value);
                    case "ID" -> {
                        hasIds = true;
                        resolve(element, "#" + value);
                        declareBase(element, written);
                    }
                    default -> {
                        // Other attributes hold no reference.
                    }
                }
                if (!qName.equals("xml:base")) {
                    written.put(name(attributes.getURI(i), attributes.getLocalName(i), qName, written), value);
                }
            }
        }

        private Content content(@Nullable String parseType) {
            return switch (parseType) {
                case null -> Content.NODES;
                case "Collection", "Plain" -> Content.NODES;
                case "Resource" -> Content.PROPERTIES;
                case "Literal", "literal", "Statements" -> Content.LITERAL;
                default -> throw invalid("not valid RDF/XML: rdf:parseType must be Resource, Collection or Literal");
            };
        }

        private void endPropertyTag(Element element, Attributes attributes, Map<String, String> written) {
            String parseType = attributes.getValue(RDF, "parseType");
            if ("Collection".equals(parseType) && attributes.getIndex(RDF, "ID") >= 0) {
                element.idOfEmptyCollection = out.offsetOf(attributes.getQName(attributes.getIndex(RDF, "ID")));
            }
            for (int i = 0; i < attributes.getLength() && parseType == null; i++) {
                element.isClosed |= isValue(attributes.getURI(i), attributes.getLocalName(i), attributes.getQName(i));
            }
            if (element.isClosed) {
                element.content = Content.PROPERTIES;
                element.scope = new LinkedHashMap<>(written);
                element.scope.keySet().removeIf(name -> !isScope(name));
            }
        }

        /** Returns whether an attribute of a property element names or describes the property's value. */
        private static boolean isValue(String namespace, String localName, String qName) {
            return namespace.equals(RDF)
                    ? localName.equals("resource")
                            || localName.equals("nodeID")
                            || !SYNTAX_ATTRIBUTES.contains(localName)
                    : namespace.isEmpty() ? !qName.regionMatches(true, 0, "xml", 0, 3) : !namespace.equals(XML_NS_URI);
        }

        private static boolean isScope(String qName) {
            return qName.equals("xml:lang") || qName.equals(XMLNS_ATTRIBUTE) || qName.startsWith("xmlns:");
        }

        /** Disguises a name of RDF 1.2 by moving its first letter into the namespace, which keeps its IRI. */
        private String name(String namespace, String localName, String qName, Map<String, String> written) {
            if (!(namespace.equals(RDF) || namespace.equals(ITS)) || !RDF_1_2.contains(namespace + localName)) {
                return qName;
            }
            differs = true;
            String prefix = DISGUISE + namespace.length() + localName.charAt(0);
            written.put("xmlns:" + prefix, namespace + localName.charAt(0));
            return prefix + ":" + localName.substring(1);
        }

        private String reference(Element element, String reference) {
            return reference.startsWith("_:")
                    ? reference
                    : alias(resolve(element, reference).str());
        }

        /** An {@code rdf:ID} cannot hold an alias, so its base gets one. */
        private void declareBase(Element element, Map<String, String> written) {
            String base = alias(element.base.resolve("").str());
            if (!base.equals(element.writtenBase)) {
                element.writtenBase = base;
                written.put("xml:base", base);
            }
        }

        private BaseIri resolve(Element element, String reference) {
            meter.spend(element.base.str().length() + reference.length(), RdfTerms.LONG_IRIS);
            try {
                BaseIri iri = element.base.resolve(reference);
                IRIx jena = byJena(element, reference);
                differs |= jena == null || !jena.str().equals(iri.str());
                return iri;
            } catch (IRIException e) {
                throw invalid(
                        "not valid RDF/XML: <" + Warnings.shown(IriMask.unmask(reference)) + ">" + BaseIri.MALFORMED);
            }
        }

        private @Nullable IRIx byJena(Element element, String reference) {
            // Jena removes dot segments in quadratic time, so it gets an alias for an overlong reference.
            differs |= reference.length() > IriLimits.CHARS_MAX;
            try {
                return differs || element.jenaBase == null ? null : element.jenaBase.resolve(reference);
            } catch (IRIException e) {
                return null;
            }
        }

        @Override
        public void endElement(String namespace, String localName, String qName) {
            Element element = open.pop();
            // The format does not reify the statement of an empty collection.
            if (element.idOfEmptyCollection >= 0) {
                differs = true;
                out.eraseAttribute(element.idOfEmptyCollection);
            }
            if (!element.isClosed) {
                out.endTag();
            }
        }

        @Override
        public void characters(char[] text, int start, int length) {
            differs |= open.element().isClosed;
            out.characters(text, start, length);
        }

        @Override
        public void comment(char[] text, int start, int length) {
            if (open.element().content == Content.LITERAL) {
                out.markup("<!--" + new String(text, start, length) + "-->");
            }
        }

        @Override
        public void processingInstruction(String target, String data) {
            if (open.element().content == Content.LITERAL) {
                out.markup("<?" + target + " " + data + "?>");
            }
        }

        private BadDocument invalid(String what) {
            return locator == null
                    ? BadDocument.anywhere(what)
                    : BadDocument.at(locator.getLineNumber(), locator.getColumnNumber(), what);
        }
    }
}
