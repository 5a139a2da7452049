// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import io.tagbahn.semantics.SourceFormat;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.syntax.BadDocument;
import io.tagbahn.semantics.internal.syntax.UnsupportedFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognises a document's format from its first token, and names the common formats that are not RDF. */
public final class FormatDetector {

    private static final Pattern FUNCTIONAL = Pattern.compile("(Prefix|Ontology)\\s*+\\(");
    private static final Pattern MANCHESTER = Pattern.compile("(Prefix|Ontology|Class|ObjectProperty):(\\s|$)");
    private static final Pattern OBO =
            Pattern.compile("(format-version|data-version|ontology):\\s|\\[(Term|Typedef)]|!");
    private static final Pattern XML = Pattern.compile("<(\\?xml|!|[\\w.:-]++\\s++[\\w.:-]++\\s*+=)");
    private static final Pattern BARE_TAG = Pattern.compile("<([\\w.:-]{1,100}+)\\s*+>");
    private static final Pattern START_TAG = Pattern.compile("<(?:[\\w.-]++:)?+([\\w.-]{1,100}+)([^>]*+)");
    private static final Pattern HTML = Pattern.compile("(?i)<(!doctype\\s++html|(html|head|body)[\\s>])");
    private static final Pattern ABOUT = Pattern.compile("\\b(about|ID)\\s*+=");
    private static final Pattern JSON = Pattern.compile("\\{\\s*+[\"}]|\\[\\s*+([{\"]|]\\s*+$)");
    /** A subject, a predicate and the first key of an object. */
    private static final Pattern RDF_JSON = Pattern.compile(
            "(\\{\\s*+\"[^\"@:]++:[^\"]*+\"\\s*+:\\s*+){2}\\[\\s*+\\{\\s*+\"(type|value|lang|datatype)\"");

    private static final Pattern TURTLE = Pattern.compile("(?i)[@<\\[({]|(prefix|base|graph|version)\\b|[\\w.-]*+:");

    private static final Pattern RDF_START = Pattern.compile("(?i)[@<]|(prefix|base)\\s++[\\w.-]*+:?+\\s*+<");

    private static final String NODE = "(?:<[^<>\\n]*+>|_:[\\w-]++)[ \\t]*+";
    private static final String LITERAL = "\"(?:[^\"\\\\\\n]++|\\\\.)*+\"(?:@[\\w-]++|\\^\\^<[^<>\\n]*+>)?+[ \\t]*+";
    private static final Pattern QUAD =
            Pattern.compile("(?m)^[ \\t]*+" + NODE + NODE + "(?:" + NODE + "|" + LITERAL + ")" + NODE + "\\.");

    /** A document marker, or a key. No RDF syntax can start with one, because its prefix would be undeclared. */
    private static final Pattern YAML = Pattern.compile("---|%YAML|[\"']?+[\\w-]++[\"']?+\\h*+:([\\s\\h]|$)");

    private static final Pattern CONCEPTS_KEY = Pattern.compile("(?im)^[ \\t]*+[\"']?+concepts[\"']?+[ \\t]*+:");

    private static final Pattern BRACE = Pattern.compile("(---\\s++)?+\\{");
    private static final Pattern CONCEPTS_OBJECT = Pattern.compile("(?i)[{,]\\s*+[\"']?+concepts[\"']?+\\s*+:\\s*+\\{");
    private static final Pattern JSON_LD_KEY = Pattern.compile("\"@(context|graph|id|type)\"\\s*+:");

    private final String text;
    private final int start;

    private FormatDetector(String text) {
        this.text = text;
        this.start = afterComments(text);
    }

    /**
     * Returns the format, or empty if the text does not show it. N-Triples, N3 and TriG count as Turtle.
     *
     * @throws BadDocument if it is a known format that is not RDF
     */
    public static Optional<SourceFormat> detect(String text) {
        return new FormatDetector(text).format();
    }

    /** Returns whether the text is a taxonomy, and not OBO, Manchester Syntax or JSON-LD, which start alike. */
    public static boolean isTaxonomy(String text) {
        if (new FormatDetector(text).startsWith(BRACE)) {
            return !JSON_LD_KEY.matcher(text).find()
                    && CONCEPTS_OBJECT.matcher(text).find();
        }
        return isTaxonomyInYaml(text);
    }

    /** If this holds for the start of a text, it holds for all of it. */
    static boolean isTaxonomyInYaml(String text) {
        return new FormatDetector(text).startsWith(YAML)
                && CONCEPTS_KEY.matcher(text).find();
    }

    /** Returns whether the text starts as only RDF does, whatever its name or media type says. */
    public static boolean isPlainlyRdf(String text) {
        FormatDetector detector = new FormatDetector(text);
        return detector.startsWith(RDF_START) || (detector.startsWith(JSON) && text.contains("\"@context\""));
    }

    private Optional<SourceFormat> format() {
        if (startsWith(FUNCTIONAL)) {
            throw UnsupportedFormat.error("OWL Functional Syntax", UnsupportedFormat.CONVERT);
        } else if (startsWith(MANCHESTER)) {
            throw UnsupportedFormat.error("OWL Manchester Syntax", UnsupportedFormat.CONVERT);
        } else if (startsWith(YAML)
                && text.contains("concepts:")
                && text.strip().indexOf('\n') < 0) {
            throw BadDocument.anywhere("the taxonomy has no line breaks; with curl, use --data-binary instead of -d");
        } else if (startsWith(OBO)) {
            throw UnsupportedFormat.error("the OBO flat file format", UnsupportedFormat.CONVERT);
        } else if (text.startsWith("version https://git-lfs.")) {
            throw UnsupportedFormat.error("a Git LFS pointer", "fetch the real file with 'git lfs pull'");
        } else if (isMarkup()) {
            return Optional.of(markup());
        } else if (startsWith(JSON)) {
            if (text.contains("\"dtmi:dtdl:context;")) {
                throw UnsupportedFormat.error(
                        "DTDL (Digital Twins Definition Language)",
                        "use the model's OWL or SHACL version, or restate 'extends' as rdfs:subClassOf in Turtle");
            }
            return Optional.of(startsWith(RDF_JSON) ? SourceFormat.RDF_JSON : SourceFormat.JSON_LD);
        } else if (start < text.length() && !startsWith(TURTLE)) {
            return Optional.empty();
        }
        boolean hasNoDirective = text.startsWith("<", start) || text.startsWith("_:", start);
        return Optional.of(hasNoDirective && QUAD.matcher(text).find() ? SourceFormat.N_QUADS : SourceFormat.TURTLE);
    }

    private boolean isMarkup() {
        // <a> is a relative IRI in Turtle, unless </a> follows.
        Matcher tag = at(BARE_TAG, start);
        return startsWith(XML) || startsWith(HTML) || (tag.lookingAt() && text.contains("</" + tag.group(1) + ">"));
    }

    private SourceFormat markup() {
        int at = start;
        while (at >= 0) {
            if (at(HTML, at).lookingAt()) {
                throw UnsupportedFormat.error(
                        "a web page (HTML)", "download the ontology itself, from the page's Raw or Turtle link");
            }
            Matcher root = at(START_TAG, at);
            if (root.lookingAt()) {
                return ofRoot(root.group(1), root.group(2));
            }
            int end = text.startsWith("<!--", at) ? text.indexOf("-->", at) : at;
            at = end < 0 ? -1 : text.indexOf('<', end + 1);
        }
        return SourceFormat.RDF_XML;
    }

    private SourceFormat ofRoot(String name, String attributes) {
        if (name.equalsIgnoreCase("TriX")) {
            return SourceFormat.TRIX;
        }
        if (name.equals("Ontology") && !ABOUT.matcher(attributes).find()) {
            throw UnsupportedFormat.error("OWL/XML, not RDF/XML", UnsupportedFormat.CONVERT);
        }
        if (!name.equals("RDF") && !text.contains(Vocabulary.RDF)) {
            throw UnsupportedFormat.error(
                    "XML with the root element <" + name + ">, not RDF/XML", "use an RDF version of it");
        }
        return SourceFormat.RDF_XML;
    }

    private boolean startsWith(Pattern pattern) {
        return at(pattern, start).lookingAt();
    }

    private Matcher at(Pattern pattern, int offset) {
        return pattern.matcher(text).region(offset, text.length());
    }

    private static int afterComments(String text) {
        boolean inComment = false;
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            inComment = c == '#' || (inComment && c != '\n' && c != '\r');
            if (!inComment && !Character.isWhitespace(c) && !Character.isSpaceChar(c)) {
                return at;
            }
        }
        return text.length();
    }
}
