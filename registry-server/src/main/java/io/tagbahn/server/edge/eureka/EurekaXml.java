// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.edge.http.LenientJson;
import java.io.BufferedWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.StringReader;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.stream.Location;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import javax.xml.stream.XMLStreamWriter;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes Eureka's XML with the JDK's StAX.
 *
 * <p>Metadata keys are element names. They are escaped as by Eureka's XStream, so that Prometheus's labels keep their
 * names: {@code _} is {@code __}, {@code $} is {@code _-}, and any other character that a name cannot have is
 * {@code _.} and four hexadecimal digits.
 */
final class EurekaXml {

    /** The one field whose name differs from that in JSON: it is in lower case. */
    static final String OVERRIDDEN_STATUS = "overriddenStatus";

    private static final String BODY = "body";
    private static final int DEPTH_MAX = 8;
    private static final Set<String> CONTAINERS = Set.of("dataCenterInfo", "leaseInfo");
    private static final Set<String> PORTS = Set.of("port", "securePort");
    private static final Pattern ESCAPE = Pattern.compile("__|_-|_\\.(\\p{XDigit}{4})");

    private EurekaXml() {}

    // ------------------------------------------------------------ reading

    /** Returns a registration as its JSON would be read. The caller limits the size. */
    static LenientJson read(ByteBuffer body) {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, false);
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        try {
            XMLStreamReader xml = factory.createXMLStreamReader(new StringReader(text(body)));
            xml.nextTag();
            Element document = new Element().put(xml.getLocalName(), readFields(xml, 1));
            while (xml.hasNext()) {
                xml.next();
            }
            EurekaJson.write(document, json);
        } catch (XMLStreamException e) {
            Location at = e.getLocation();
            throw new InvalidArgument(
                    BODY,
                    "is not the XML of an instance"
                            + (at == null
                                    ? ""
                                    : ", at line " + at.getLineNumber() + ", column " + at.getColumnNumber()));
        }
        return LenientJson.parse(ByteBuffer.wrap(json.toByteArray()), json.size());
    }

    /** The JDK's parser prints to standard error about bad bytes, and about a bad DTD even if DTDs are off. */
    private static String text(ByteBuffer body) {
        String text;
        try {
            text = StandardCharsets.UTF_8.newDecoder().decode(body.duplicate()).toString();
        } catch (CharacterCodingException e) {
            throw new InvalidArgument(BODY, "must be XML in UTF-8");
        }
        if (text.contains("<!DOCTYPE")) {
            throw new InvalidArgument(BODY, "must not contain '<!DOCTYPE'");
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    private static Element readFields(XMLStreamReader xml, int depth) throws XMLStreamException {
        if (depth > DEPTH_MAX) {
            throw new InvalidArgument(BODY, "must be nested at most " + DEPTH_MAX + " levels deep");
        }
        Element element = new Element();
        while (xml.nextTag() == XMLStreamConstants.START_ELEMENT) {
            String name = xml.getLocalName();
            if (name.equals("metadata")) {
                element.put(name, readEntries(xml));
            } else if (CONTAINERS.contains(name)) {
                element.put(name, readFields(xml, depth + 1));
            } else if (PORTS.contains(name)) {
                Element port = new Element();
                putUnlessEmpty(port, "@enabled", xml.getAttributeValue(null, "enabled"));
                putUnlessEmpty(port, "$", xml.getElementText());
                element.put(name, port);
            } else {
                putUnlessEmpty(element, name, xml.getElementText());
            }
        }
        return element;
    }

    private static void putUnlessEmpty(Element element, String name, @Nullable String text) {
        if (text != null && !text.isBlank()) {
            element.put(name, text.strip());
        }
    }

    private static Element.Entries readEntries(XMLStreamReader xml) throws XMLStreamException {
        SortedMap<String, String> entries = new TreeMap<>();
        while (xml.nextTag() == XMLStreamConstants.START_ELEMENT) {
            entries.put(unescaped(xml.getLocalName()), xml.getElementText());
        }
        return new Element.Entries(entries);
    }

    private static String unescaped(String name) {
        return ESCAPE.matcher(name)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        switch (escape.group()) {
                            case "__" -> "_";
                            case "_-" -> "$";
                            default -> String.valueOf((char) HexFormat.fromHexDigits(escape.group(1)));
                        }));
    }

    // ------------------------------------------------------------ writing

    static void write(Element document, OutputStream out) throws IOException {
        try (Writer text = new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8))) {
            XMLStreamWriter xml = XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(text);
            writeContent(document, xml);
            xml.flush();
        } catch (XMLStreamException e) {
            throw new IOException(e);
        }
    }

    private static void writeContent(Object value, XMLStreamWriter xml) throws XMLStreamException {
        if (value instanceof Element element) {
            for (Map.Entry<String, Object> field : element.fields().entrySet()) {
                writeField(field.getKey(), field.getValue(), xml);
            }
        } else if (value instanceof Element.Entries entries) {
            for (Map.Entry<String, String> entry : entries.byKey().entrySet()) {
                writeElement(escaped(entry.getKey()), entry.getValue(), xml);
            }
        } else {
            writeText(value.toString(), xml);
        }
    }

    private static void writeField(String name, Object value, XMLStreamWriter xml) throws XMLStreamException {
        if (name.startsWith("@")) {
            xml.writeAttribute(name.substring(1), value.toString());
        } else if (name.equals("$")) {
            writeContent(value, xml);
        } else if (value instanceof Element.Repeated repeated) {
            for (Iterator<Element> each = repeated.elements().iterator(); each.hasNext(); ) {
                writeElement(name, each.next(), xml);
            }
        } else {
            writeElement(name.equals(OVERRIDDEN_STATUS) ? "overriddenstatus" : name, value, xml);
        }
    }

    private static void writeElement(String name, Object content, XMLStreamWriter xml) throws XMLStreamException {
        xml.writeStartElement(name);
        writeContent(content, xml);
        xml.writeEndElement();
    }

    /** StAX escapes markup only. A parser would turn CR into LF, and reject the characters that XML 1.0 cannot carry. */
    private static void writeText(String text, XMLStreamWriter xml) throws XMLStreamException {
        int start = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if ((c < ' ' && c != '\t' && c != '\n') || c > '\uFFFD') {
                xml.writeCharacters(text.substring(start, i));
                xml.writeEntityRef(c == '\r' ? "#13" : "#xFFFD");
                start = i + 1;
            }
        }
        xml.writeCharacters(text.substring(start));
    }

    private static String escaped(String key) {
        StringBuilder name = new StringBuilder();
        for (int i = 0; i < key.length(); i++) {
            char c = key.charAt(i);
            boolean letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
            if (letter || (i > 0 && ((c >= '0' && c <= '9') || c == '-' || c == '.'))) {
                name.append(c);
            } else if (c == '_' || c == '$') {
                name.append(c == '_' ? "__" : "_-");
            } else {
                name.append("_.").append(HexFormat.of().toHexDigits(c));
            }
        }
        return name.toString();
    }
}
