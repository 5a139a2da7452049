// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/**
 * Writes XML so that each start tag ends on a given line, which lets errors name the lines of an original. The JDK's
 * writers cannot do that, and they lose tabs and line breaks in attributes.
 */
final class XmlOutput {

    private final ParseMeter meter;
    private final boolean isKept;
    private final StringBuilder text = new StringBuilder();
    private final Deque<String> open = new ArrayDeque<>();
    private int lines = 1;
    private int tagStart;

    /** @param isKept false for a dry run, which writes nothing */
    XmlOutput(ParseMeter meter, boolean isKept) {
        this.meter = meter;
        this.isKept = isKept;
    }

    void declaration(String version) {
        markup("<?xml version=\"" + version + "\"?>");
    }

    void startTag(String name, Map<String, String> attributes, int line) {
        if (!isKept) {
            return;
        }
        open.push(name);
        tagStart = text.length();
        markup("<" + name);
        attributes.forEach((attribute, value) -> {
            markup(" " + attribute + "=\"");
            value.chars().forEach(c -> escape((char) c, true));
            markup("\"");
        });
        markup("\n".repeat(Math.max(0, line - lines)) + ">");
    }

    /** Closes the innermost element. */
    void endTag() {
        if (isKept) {
            markup("</" + open.pop() + ">");
        }
    }

    void characters(char[] characters, int start, int length) {
        for (int i = start; isKept && i < start + length; i++) {
            escape(characters[i], false);
        }
    }

    void markup(String markup) {
        if (isKept) {
            meter.requireBuffer((long) text.length() + markup.length());
            text.append(markup);
            lines += (int) markup.chars().filter(c -> c == '\n').count();
        }
    }

    /** Returns where the last start tag has an attribute. */
    int offsetOf(String attribute) {
        return isKept ? text.indexOf(" " + attribute + "=\"", tagStart) : 0;
    }

    void eraseAttribute(int offset) {
        if (isKept) {
            text.delete(offset, text.indexOf("\"", text.indexOf("\"", offset) + 1) + 1);
        }
    }

    String text() {
        String result = text.toString();
        meter.charge(ParseMeter.bytesOf(result));
        return result;
    }

    private void escape(char c, boolean isInAttribute) {
        boolean isPlain = switch (c) {
            case '\n', '\t', '"' -> !isInAttribute;
            case '>' -> text.charAt(text.length() - 1) != ']'; // as in the end of a CDATA section
            case '<', '&', '\u2028' -> false;
            default -> !Character.isISOControl(c);
        };
        if (!isPlain) {
            markup("&#" + (int) c + ";");
            return;
        }
        if (text.length() == text.capacity()) {
            meter.requireBuffer(text.length());
        }
        text.append(c);
        lines += c == '\n' ? 1 : 0;
    }
}
