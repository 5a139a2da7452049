// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import java.io.IOException;
import java.io.StringReader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.jena.riot.Lang;

/**
 * Hands a document to a parser, and meters what the parser builds between two triples: a long token, the tree of an
 * {@code rdf:XMLLiteral}, or a huge number. The parser creates these before it calls any other code of ours.
 */
public final class MeteredReader extends StringReader {

    /** An element in the tree of an XML literal. */
    private static final long ELEMENT_BYTES = 300;

    /** A long word may be an IRI, which the parser copies many times while it resolves and checks it. */
    private static final long WORD_BYTES_PER_CHAR = 24;

    /** Converting a number takes the square of its length, divided by this, in steps. */
    private static final long DIGIT_PAIRS_PER_STEP = 500;

    private static final String BASE = "xml:base";
    private static final long BASE_BYTES = 80_000;
    private static final long CACHED_IRI_BYTES = 1_000;

    private static final Pattern NAMESPACE = Pattern.compile("xmlns[^\\s=]{0,1000}+\\s*+=\\s*+(\"[^\"<]*+|'[^'<]*+)");

    private final ParseMeter meter;
    private final boolean isJson;
    /** An XML literal repeats the namespace declaration on each of its elements and attributes. */
    private final long namespaceBytes;

    private long pendingBytes;
    private int baseMatched;
    private int bases;
    private long digits;
    private char previous;
    private long word;
    private long longestWord;

    public MeteredReader(String text, Lang lang, ParseMeter meter) {
        super(text);
        this.meter = meter;
        this.isJson = lang.equals(Lang.JSONLD11);
        this.namespaceBytes = lang.equals(Lang.RDFXML) ? ParseMeter.BUFFER_BYTES_PER_CHAR * longestNamespace(text) : 0;
    }

    private static int longestNamespace(String text) {
        int longest = 0;
        for (Matcher declaration = NAMESPACE.matcher(text); declaration.find(); ) {
            longest = Math.max(longest, declaration.end() - declaration.start());
        }
        return longest;
    }

    /** Notes that the parser has produced a triple from the text so far. */
    public void consumed() {
        pendingBytes = 0;
        longestWord = 0;
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        int count = super.read(into, offset, length);
        long digitPairs = 0;
        for (int i = offset; i < offset + count; i++) {
            char c = into[i];
            if (c >= '0' && c <= '9') {
                digitPairs += 2 * ++digits;
            } else if (!mayContinueNumber(c)) {
                digits = 0;
            }
            previous = c;
            pendingBytes += c == '<' ? ELEMENT_BYTES + namespaceBytes : c == ':' ? namespaceBytes : 0;
            pendingBytes += ParseMeter.BUFFER_BYTES_PER_CHAR;
            if (namespaceBytes > 0) {
                chargeBases(c);
            }
            word = c <= ' ' || c == '"' ? 0 : word + 1;
            longestWord = Math.max(longestWord, word);
        }
        meter.spend(digitPairs / DIGIT_PAIRS_PER_STEP, "it has numbers with very many digits; shorten them");
        // JSON-LD is read whole before its first triple, and has been charged whole.
        meter.require((isJson ? 0 : pendingBytes) + WORD_BYTES_PER_CHAR * longestWord);
        return count;
    }

    /** Returns whether a character is a decimal point, or can be part of an escaped digit in Turtle, JSON or XML. */
    private boolean mayContinueNumber(char c) {
        return switch (c) {
            case '.', '\\', '&', ';' -> true;
            case 'u', 'U' -> previous == '\\';
            case '#' -> previous == '&';
            case 'x' -> previous == '#';
            default -> false;
        };
    }

    /** The RDF/XML parser keeps a cache of resolved IRIs for every base, until the end of the document. */
    private void chargeBases(char c) {
        baseMatched = c == BASE.charAt(baseMatched) ? baseMatched + 1 : 0;
        if (baseMatched == BASE.length()) {
            baseMatched = 0;
            bases++;
            meter.charge(BASE_BYTES);
        } else if (c == '=' && bases > 1) {
            meter.charge(CACHED_IRI_BYTES);
        }
    }
}
