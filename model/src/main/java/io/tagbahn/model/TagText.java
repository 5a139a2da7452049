// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Parses tags and patterns. */
final class TagText {

    private static final Pattern SHORT_NAME = Pattern.compile("(?!_:)[^\\p{C}\\p{Z}<>\"{}|\\\\^`*]{1,255}");

    /** An IRI in brackets, a literal, or a word. */
    private static final String TERM = "(<[^>]*+>|\"(?:[^\"\\\\]++|\\\\.)*+\"[^ \\t]*+|[^ \\t<\"]++)";

    private static final Pattern THREE_TERMS =
            Pattern.compile(TERM + "[ \\t]++" + TERM + "[ \\t]++" + TERM + "(?:[ \\t]++\\.)?+[ \\t]*+");

    private static final Iri ANY_NAME = new Iri("urn:x");

    private TagText() {}

    static Optional<TagPattern.NamedShape> namedShape(String text) {
        Matcher terms = THREE_TERMS.matcher(text);
        if (text.length() > Tag.BYTES_MAX || !terms.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new TagPattern.NamedShape(terms.group(1), terms.group(2), terms.group(3)));
        } catch (InvalidArgument e) {
            return Optional.empty(); // the parser of full patterns reports the mistake, with its offset
        }
    }

    static void checkNamed(List<String> terms) {
        if (IntStream.range(0, terms.size()).noneMatch(position -> isName(terms, position))) {
            throw new InvalidArgument("pattern", "has no short name; use TagPattern.parse");
        }
        checkSize("pattern", String.join(" ", terms));
        resolved(terms, name -> ANY_NAME);
    }

    static TagPattern resolved(List<String> terms, Function<String, Iri> names) {
        return pattern(IntStream.range(0, terms.size())
                .mapToObj(position -> isName(terms, position)
                        ? meaning(terms, position, names).ntriples()
                        : terms.get(position))
                .collect(Collectors.joining(" ")));
    }

    /** An object that Turtle reads as a number or a boolean is that literal, unless it is a class. */
    private static Term meaning(List<String> terms, int position, Function<String, Iri> names) {
        String word = terms.get(position);
        Optional<Literal> literal =
                position == 2 && !terms.get(1).equals("a") ? Literal.parseUnquoted(word) : Optional.empty();
        return literal.isPresent() ? literal.get() : names.apply(word);
    }

    private static boolean isName(List<String> terms, int position) {
        String term = terms.get(position);
        return SHORT_NAME.matcher(term).matches()
                && !term.contains("://")
                && !term.equals(".")
                && !(position == 1 && term.equals("a"));
    }

    static boolean isShortName(String text) {
        return Iri.schemeEnd(text) < 0 && SHORT_NAME.matcher(text).matches();
    }

    /**
     * @param before the previous statement in a list, whose subject and predicate are often repeated and can be reused
     */
    static Tag tag(String text, @Nullable Statement before) {
        checkSize("tag", text);
        if (text.charAt(0) != '<') {
            return bare(text);
        }
        TermReader reader = new TermReader("tag", text, false);
        Iri first = reader.subject(before == null ? null : before.subject()).orElseThrow();
        if (reader.atEnd()) {
            return first;
        }
        Iri predicate =
                reader.predicate(before == null ? null : before.predicate()).orElseThrow();
        Statement statement = new Statement(first, predicate, reader.object().orElseThrow());
        reader.end();
        if (statement.spellingCharsMax() > Tag.BYTES_MAX / 3) {
            checkSize("tag", statement.spelling());
        }
        return statement;
    }

    static TagPattern pattern(String text) {
        checkSize("pattern", text);
        if (text.charAt(0) != '<' && text.charAt(0) != '*') {
            String problem = Iri.problem(text);
            if (problem != null) {
                throw new InvalidArgument(
                        "pattern", problem + " (a query is one IRI, or three terms with * as a wildcard)");
            }
            return new TagPattern.Concept(new Iri(text));
        }
        TermReader reader = new TermReader("pattern", text, true);
        Optional<Iri> subject = reader.subject(null);
        if (reader.atEnd()) {
            return new TagPattern.Concept(subject.orElseThrow(
                    () -> new InvalidArgument("pattern", "* matches everything; use serviceNames to list all tags")));
        }
        Optional<Iri> predicate = reader.predicate(null);
        Optional<Term> object = reader.object();
        reader.end();
        TagPattern pattern = new TagPattern.Shape(subject, predicate, object);
        if (subject.isEmpty()
                && predicate.isPresent()
                && predicate.get().equals(Statement.RDF_TYPE)
                && object.isPresent()
                && object.get() instanceof Iri concept) {
            pattern = new TagPattern.Concept(concept);
        }
        checkSize("pattern", pattern.spelling());
        return pattern;
    }

    private static Tag bare(String text) {
        int colon = Iri.schemeEnd(text);
        if (colon > 0) {
            try {
                // The common case, which scans the text only once.
                return new Iri(text);
            } catch (InvalidArgument e) {
                boolean meantAsIri =
                        text.startsWith("://", colon) || Iri.isHttp(text, colon) || Iri.isExecutable(text, colon);
                if (meantAsIri) {
                    throw e.at("tag");
                }
            }
        }
        try {
            return new ServiceName(text);
        } catch (InvalidServiceName e) {
            throw new InvalidArgument("tag", "is neither an IRI nor a name: " + e.getMessage());
        }
    }

    private static void checkSize(String field, String text) {
        if (text.isEmpty()) {
            throw new InvalidArgument(field, "must not be empty (1 to " + Tag.BYTES_MAX + " bytes of UTF-8)");
        }
        // A char takes at most three bytes (a surrogate pair takes four), so short text need not be measured.
        if (text.length() > Tag.BYTES_MAX
                || (text.length() > Tag.BYTES_MAX / 3 && Text.utf8Bytes(text) > Tag.BYTES_MAX)) {
            throw new InvalidArgument(field, "must not be longer than " + Tag.BYTES_MAX + " bytes of UTF-8");
        }
    }
}
