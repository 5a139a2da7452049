// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewords the errors of Jena, the JSON-LD processor and the XML parser. Their own text never reaches a user. */
public final class ParserMessages {

    static final String TRUNCATED = "the document ends too early; it may be truncated";

    private static final int EXCERPT_BEFORE = 30;
    private static final int EXCERPT_AFTER = 20;
    private static final Pattern JSON_LD_CODE = Pattern.compile("code=([A-Z_]++)]");

    private record Rule(Pattern raw, String plain) {

        Rule(String raw, String plain) {
            this(Pattern.compile(raw), plain);
        }
    }

    private static final List<Rule> RULES = List.of(
            new Rule("^Undefined prefix: (\\S{0,100})", "the prefix '$1:' is not declared; add an @prefix line for it"),
            new Rule("^Triples not terminated properly", "expected ']', ';' or ','"),
            new Rule("^(Triples?|Quad) not terminated", "expected '.', ';' or ',' after the previous term"),
            new Rule("\\[EOF]|^XML document structures must|^Premature end of file", TRUNCATED),
            new Rule("expected an RDF Term", "expected an IRI, a prefixed name or a literal"),
            new Rule("^Unrecognized keyword|\\[KEYWORD:", "a word without a prefix, angle brackets or quotes"),
            new Rule("^Unrecognized directive", "unknown directive; use @prefix or @base, in lower case"),
            new Rule("^Failed to find a prefix name.*0x(\\p{XDigit}{4})", "unexpected character U+$1"),
            new Rule("^Subject is a literal", "a literal cannot be a subject"),
            new Rule("^<([^>]{0,200})>" + BaseIri.MALFORMED, "<$1> is not a valid IRI"),
            new Rule("^(Unqualified|Non-namespaced)", "an element or attribute has no namespace, as RDF/XML requires"),
            new Rule("only one node element", "a property element may contain only one node element"),
            new Rule("^XML content before|^Non-whitespace text", "text is not allowed between these elements"),
            new Rule("^The prefix \"([^\"]{0,100})\" for", "the prefix '$1' is not declared; add xmlns:$1"),
            new Rule("^The element type \"([^\"]{0,100})\" must be terminated", "the element <$1> is not closed"),
            new Rule("^The entity \"([^\"]{0,100})\" was referenced", "the entity '$1' is not declared"),
            new Rule("^The reference to entity|^The entity name must", "'&' must be written as &amp;"),
            new Rule("^Recursive entity", "an entity refers to itself"),
            new Rule("not allowed in prolog", "text before the first XML element"),
            new Rule("trailing section|following the root element", "text after the root element"),
            new Rule("byte UTF-8 sequence", "invalid bytes: not UTF-8; save the file as UTF-8"),
            new Rule("^JAXP0001000[1347]", "the XML entities expand beyond the limit for a document of this size"),
            new Rule("^JAXP00010002", "an element has more than 200 attributes"),
            new Rule("^JAXP00010005", "an XML name or namespace is longer than 1000 characters"));

    private ParserMessages() {}

    /** Like {@link #error}, but also knows the errors of the JSON-LD processor. */
    public static BadDocument jsonLdError(String raw, String text, long line, long column) {
        Matcher code = JSON_LD_CODE.matcher(raw);
        if (code.find()) {
            // These are the error codes of the JSON-LD API specification.
            String cause = code.group(1).equals("LOADING_DOCUMENT_FAILED")
                    ? "expected a JSON object or array"
                    : code.group(1).toLowerCase(Locale.ROOT).replace('_', ' ');
            return BadDocument.at(line, column, "not valid JSON-LD: " + cause);
        }
        return error("JSON-LD", raw, text, line, column);
    }

    /**
     * @param format the name of the document's format
     * @param raw the parser's message, in English
     * @param text the document, to quote from; may be empty
     */
    public static BadDocument error(String format, String raw, String text, long line, long column) {
        String reason = "not valid " + format;
        for (Rule rule : RULES) {
            Matcher match = rule.raw().matcher(raw);
            if (match.find()) {
                reason += ": " + rule.plain().replace("$1", match.groupCount() > 0 ? "" + match.group(1) : "");
                break;
            }
        }
        return BadDocument.at(line, column, reason + excerpt(text, line, column));
    }

    private static String excerpt(String text, long line, long column) {
        String found = line < 1 ? "" : text.lines().skip(line - 1).findFirst().orElse("");
        int at = (int) Math.max(0, Math.min(found.length(), column - 1));
        String near = found.substring(Math.max(0, at - EXCERPT_BEFORE), Math.min(found.length(), at + EXCERPT_AFTER));
        return near.isBlank()
                ? ""
                : " (near " + Warnings.quoted(IriMask.unmask(near).strip()) + ")";
    }
}
