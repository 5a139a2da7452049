// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.internal.rules.StandardRules;
import io.tagbahn.semantics.internal.syntax.BadDocument;
import io.tagbahn.semantics.internal.syntax.DocumentText;
import io.tagbahn.semantics.internal.syntax.ParseMeter;
import io.tagbahn.text.Line;
import io.tagbahn.text.TextFile;
import java.io.BufferedReader;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.jena.reasoner.rulesys.BuiltinRegistry;
import org.apache.jena.reasoner.rulesys.Rule;

/**
 * Reads a file in Jena's rule syntax.
 *
 * <p>Jena's parser reports no line numbers, recurses without limit and follows {@code @include}. This reader therefore
 * handles directives and comments itself, splits the text into rules, and gives Jena one rule at a time.
 */
public final class RulesReader {

    public static final int BYTES_MAX = 1 << 20;
    static final int RULE_CHARS_MAX = 16_384;
    static final int NESTING_MAX = 8;
    static final int PREFIXES_MAX = 256;

    /** An IRI with or without angle brackets, up to the end of the line. */
    private static final String ARGUMENT =
            "(?:<(?<bracketed>[^<>\\s]*+)>|(?<=\\s)(?<bare>\\w[^<>\\s]*+))\\s*+[.;]?\\s*+(?:#.*|//.*)?";

    private static final Pattern PREFIX =
            Pattern.compile("(?i)@prefix\\s++([\\p{L}_][\\p{L}\\p{N}_.-]*+)?+:?\\s*+" + ARGUMENT);
    private static final Pattern INCLUDE = Pattern.compile("(?i)@include\\s*+" + ARGUMENT);
    private static final Pattern QUOTED_WORD = Pattern.compile("'([^']+)'");

    /** The text of one rule, with its line breaks. */
    private record Source(int line, String text) {

        int lineAt(int offset) {
            return line
                    + (int) text.chars().limit(offset).filter(c -> c == '\n').count();
        }
    }

    private record Bracket(char symbol, int line) {}

    private final Map<String, String> prefixes = new HashMap<>();
    private final Set<List<Rule>> included = new LinkedHashSet<>();
    private final List<Source> sources = new ArrayList<>();
    private final Deque<Bracket> open = new ArrayDeque<>();
    private final StringBuilder rule = new StringBuilder();
    private int ruleLine;
    private int line;

    private RulesReader() {}

    /**
     * @param name the file's name, for error messages
     * @throws InvalidArgument with the name as its field, and a reason that starts with the line
     */
    public static List<Rule> read(String name, byte[] document) {
        if (document.length > BYTES_MAX) {
            throw new InvalidArgument(name, "larger than " + BYTES_MAX + " bytes");
        }
        try {
            RulesReader reader = new RulesReader();
            DocumentText.decode(document, TextFile.charset(document), ParseMeter.unlimited())
                    .lines()
                    .forEach(reader::scanLine);
            reader.checkEnd();
            return Stream.concat(
                            reader.included.stream().flatMap(List::stream),
                            reader.sources.stream().map(reader::parse))
                    .toList();
        } catch (BadDocument e) {
            throw e.asInvalidArgument().at(name);
        }
    }

    private void scanLine(String raw) {
        line++;
        String text = Line.strip(raw);
        if (text.startsWith("@")) {
            directive(text);
        } else {
            int at = 0;
            while (at < text.length() && !startsComment(text, at)) {
                at = text.charAt(at) == '\'' || text.charAt(at) == '"' ? scanLiteral(text, at) : scanSymbol(text, at);
            }
        }
        append("\n");
    }

    private void directive(String text) {
        if (text.toLowerCase(Locale.ROOT).startsWith("@include")) {
            Matcher include = INCLUDE.matcher(text);
            included.add(StandardRules.named(include.matches() ? argument(include) : "")
                    .orElseThrow(() -> error(
                            line,
                            "@include is not allowed, except for <RDFS>, <OWLMicro>, <OWLMini> and <OWL>; "
                                    + "copy the rules into this file")));
            return;
        }
        Matcher prefix = PREFIX.matcher(text);
        if (!prefix.matches()) {
            throw error(line, "expected a declaration such as: @prefix shop: <https://shop.example/ns#> .");
        }
        prefixes.put(prefix.group(1) == null ? "" : prefix.group(1), argument(prefix));
        if (prefixes.size() > PREFIXES_MAX) {
            throw error(line, "more than " + PREFIXES_MAX + " prefixes");
        }
    }

    private static String argument(Matcher directive) {
        return Objects.requireNonNullElse(directive.group("bracketed"), directive.group("bare"));
    }

    private static boolean startsComment(String text, int at) {
        return (text.charAt(at) == '#' || text.startsWith("//", at))
                && (at == 0 || isSpace(text.charAt(at - 1)) || text.charAt(at - 1) == ']');
    }

    /** Includes the no-break space, which text copied from a web page often contains. */
    private static boolean isSpace(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c);
    }

    private int scanLiteral(String text, int start) {
        int end = start + 1;
        while (end < text.length() && text.charAt(end) != text.charAt(start)) {
            end += text.charAt(end) == '\\' ? 2 : 1;
        }
        if (end >= text.length()) {
            throw error(line, "the quote " + text.charAt(start) + " is not closed on this line");
        }
        append(text.substring(start, end + 1));
        return end + 1;
    }

    private int scanSymbol(String text, int at) {
        char c = text.charAt(at);
        if (c == '.' && rule.isEmpty()) {
            return at + 1; // a full stop after a bracketed rule
        }
        append(isSpace(c) ? " " : String.valueOf(c));
        if (c == '(' || c == '[') {
            open.push(new Bracket(c, line));
            if (open.size() > NESTING_MAX) {
                throw error(line, "brackets are nested more than " + NESTING_MAX + " deep; is one not closed?");
            }
        } else if (c == ')' || c == ']') {
            close(c);
        }
        if (open.isEmpty() && !rule.isEmpty() && endsRule(c)) {
            sources.add(new Source(ruleLine, rule.toString()));
            rule.setLength(0);
        }
        return at + 1;
    }

    private boolean endsRule(char c) {
        if (rule.charAt(0) == '[') {
            return c == ']';
        }
        return c == '.' && ")] \n".indexOf(rule.charAt(rule.length() - 2)) >= 0;
    }

    private void close(char symbol) {
        Bracket last = open.poll();
        if (last == null || (symbol == ')' && last.symbol() == '[')) {
            throw error(line, "'" + symbol + "' has no opening bracket");
        }
        if (symbol == ']' && last.symbol() == '(') {
            throw error(last.line(), "'(' is not closed");
        }
    }

    private void append(String text) {
        if (rule.isEmpty()) {
            if (text.isBlank() || text.equals(",")) {
                return;
            }
            ruleLine = line;
        }
        if (rule.length() + text.length() > RULE_CHARS_MAX) {
            throw error(ruleLine, "the rule is longer than " + RULE_CHARS_MAX + " characters; is a ']' missing?");
        }
        rule.append(text);
    }

    private void checkEnd() {
        Bracket last = open.peek();
        if (last != null) {
            throw error(last.line(), "'" + last.symbol() + "' is not closed");
        }
        if (!rule.isEmpty()) {
            throw error(ruleLine, "expected a rule such as [name: (?a ex:p ?b) -> (?a ex:q ?b)]");
        }
        if (sources.isEmpty() && included.isEmpty()) {
            throw BadDocument.anywhere("the file contains no rules");
        }
    }

    private Rule parse(Source source) {
        if (!source.text().contains("->") && !source.text().contains("<-")) {
            throw error(source.line(), "the rule has no '->' or '<-'");
        }
        Rule parsed;
        try {
            parsed = parse(source.text());
        } catch (RuntimeException e) {
            String cause = cause(e);
            // Jena finds an unknown builtin only at the end of the rule.
            boolean isUnknownBuiltin = String.valueOf(e.getMessage()).contains("Undefined Functor");
            throw isUnknownBuiltin ? error(source, cause) : error(failingLine(source, cause), cause);
        }
        RuleCheck.problem(parsed).ifPresent(problem -> {
            throw error(source, problem);
        });
        return parsed;
    }

    /** The first line up to which the rule already fails with this cause. */
    private int failingLine(Source source, String cause) {
        String text = source.text();
        for (int end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', end + 1)) {
            try {
                parse(text.substring(0, end));
            } catch (RuntimeException e) {
                if (cause(e).equals(cause)) {
                    return source.lineAt(end);
                }
            }
        }
        return source.lineAt(text.length());
    }

    private Rule parse(String text) {
        // One line that starts with a separator, so that Jena finds no directive in it.
        String oneLine = "," + text.replace('\n', ' ');
        Rule.Parser parser =
                Rule.rulesParserFromReader(new BufferedReader(new StringReader(oneLine)), BuiltinRegistry.theRegistry);
        parser.registerPrefixMap(prefixes);
        return parser.parseRule();
    }

    private static String cause(RuntimeException e) {
        return String.valueOf(e.getMessage())
                .lines()
                .findFirst()
                .orElse("malformed rule")
                .replaceFirst(
                        "^Unrecognized qname prefix \\((.*)\\) in rule",
                        "unknown prefix '$1:'; declare it with @prefix")
                .replaceFirst("^\\(allMonotonic\\) Undefined Functor (\\S+) in .*", "unknown builtin '$1'")
                .replaceFirst("^Triple with (\\d+) nodes!", "a triple pattern needs 3 terms, but has $1");
    }

    /** An error at the line of the word that the cause quotes, or else at the start of the rule. */
    private static BadDocument error(Source source, String cause) {
        Matcher word = QUOTED_WORD.matcher(cause);
        int offset = 0;
        if (word.find()) {
            Matcher place = Pattern.compile("(?<=[\\s(\\[,])" + Pattern.quote(word.group(1)) + "(?=[\\s(]|(?<=:))")
                    .matcher(source.text());
            offset = place.find() ? place.start() : 0;
        }
        return error(source.lineAt(offset), cause);
    }

    private static BadDocument error(int line, String cause) {
        return BadDocument.at(line, 0, cause);
    }
}
