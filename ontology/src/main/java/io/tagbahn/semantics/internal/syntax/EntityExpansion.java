// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import java.util.Map;

/**
 * Expands the internal entities of an XML text and blanks out its DOCTYPE, preserving line numbers.
 *
 * <p>The text must have passed {@link XmlPrecheck}, which guarantees that the expansion is bounded and that entities
 * are free of markup and recursion.
 */
final class EntityExpansion {

    private final String text;
    private final Map<String, String> entities;
    private final ParseMeter meter;
    private final StringBuilder out;
    private int at;

    EntityExpansion(String text, Map<String, String> entities, ParseMeter meter) {
        this.meter = meter;
        meter.requireBuffer(text.length());
        this.text = text;
        this.entities = entities;
        this.out = new StringBuilder(text.length() + text.length() / 2);
    }

    String expanded() {
        while (at < text.length()) {
            if (text.startsWith("<!--", at)) {
                copyThrough("-->");
            } else if (text.startsWith("<![CDATA[", at)) {
                copyThrough("]]>");
            } else if (text.startsWith("<?", at)) {
                copyThrough("?>");
            } else if (text.startsWith("<!DOCTYPE", at)) {
                skipDocType();
            } else if (text.charAt(at) == '&') {
                int end = text.indexOf(';', at);
                append(text.substring(at + 1, end));
                at = end + 1;
            } else {
                out.append(text.charAt(at++));
            }
        }
        meter.charge(2L * out.length());
        return out.toString();
    }

    private void append(String name) {
        String value = entities.get(name);
        if (value == null || name.equals("lt") || name.equals("amp")) {
            // A character reference, or one of XML's five predefined entities.
            out.append('&').append(name).append(';');
            return;
        }
        // A quotation mark becomes six characters.
        meter.requireBuffer(out.length() + 6L * value.length() + text.length() - at);
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '&' -> {
                    int end = value.indexOf(';', i);
                    append(value.substring(i + 1, end));
                    i = end;
                }
                case '"' -> out.append("&quot;");
                case '\'' -> out.append("&apos;");
                case '>' -> out.append("&gt;");
                case '\n' -> out.append("&#10;");
                case '\r' -> out.append("&#13;");
                default -> out.append(c);
            }
        }
    }

    private void copyThrough(String end) {
        int after = text.indexOf(end, at) + end.length();
        out.append(text, at, after);
        at = after;
    }

    private void skipDocType() {
        int brackets = 0;
        while (true) {
            char c = text.charAt(at);
            if (text.startsWith("<!--", at)) {
                blankThrough("-->");
                continue;
            }
            if (text.startsWith("<?", at)) {
                blankThrough("?>");
                continue;
            }
            if (c == '"' || c == '\'') {
                blank();
                blankThrough(String.valueOf(c));
                continue;
            }
            brackets += c == '[' ? 1 : c == ']' ? -1 : 0;
            blank();
            if (c == '>' && brackets == 0) {
                return;
            }
        }
    }

    private void blankThrough(String end) {
        int after = text.indexOf(end, at) + end.length();
        while (at < after) {
            blank();
        }
    }

    private void blank() {
        char c = text.charAt(at++);
        out.append(c == '\n' || c == '\r' ? c : ' ');
    }
}
