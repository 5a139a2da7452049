// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.terms;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.Line;
import io.tagbahn.text.TextFile;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a file with one tag per line, or N-Triples. It may have comments and Turtle's prefix declarations. */
public final class TagsFile {

    /** Far more than one instance can register. */
    static final int TAGS_MAX = 1_000_000;

    private static final int BYTES_MAX = 128 << 20;
    private static final int PREFIXES_MAX = 256;
    private static final String STANDARD_INPUT = "-";

    private static final Pattern DIRECTIVE = Pattern.compile("(?i)@(prefix|base)\\b|(prefix\\s++\\S*+|base)\\s*+<");
    private static final Pattern PREFIX = Pattern.compile("(?i)@?prefix\\s++([^\\s:]*+):\\s*+<([^<>\\s]*+)>\\s*+\\.?");

    private TagsFile() {}

    /**
     * Reads the tags of a file.
     *
     * @param name the file name, or {@code -} for standard input
     * @return the distinct tags in file order
     * @throws InvalidArgument with the file name and line number
     */
    public static List<Tag> read(String name, InputStream standardInput, TermExpander terms) {
        try {
            return tags(
                    name.equals(STANDARD_INPUT)
                            ? TextFile.read("standard input", standardInput, BYTES_MAX)
                            : TextFile.read(Path.of(name), BYTES_MAX),
                    terms);
        } catch (BadTextFile e) {
            throw new InvalidArgument(e.location(), e.reason());
        }
    }

    private static List<Tag> tags(TextFile file, TermExpander declared) throws BadTextFile {
        Set<Tag> tags = new LinkedHashSet<>();
        TermExpander terms = declared;
        for (Line line : file.lines()) {
            if (line.isBlankOrComment()) {
                continue;
            }
            if (DIRECTIVE.matcher(Line.strip(line.text())).lookingAt()) {
                terms = withPrefix(terms, line);
                continue;
            }
            try {
                tags.add(Tag.parse(terms.tag(line.value())));
            } catch (InvalidArgument e) {
                throw line.error(e.reason());
            }
            if (tags.size() > TAGS_MAX) {
                throw line.error("more than " + TAGS_MAX + " tags");
            }
        }
        return List.copyOf(tags);
    }

    private static TermExpander withPrefix(TermExpander terms, Line line) throws BadTextFile {
        Matcher prefix = PREFIX.matcher(line.content());
        if (!prefix.matches() || !IriReference.isAbsolute(prefix.group(2))) {
            throw line.error("expected a declaration such as '@prefix shop: <https://shop.example/ns#> .';"
                    + " for a base IRI, pass --base");
        }
        if (terms.prefixCount() >= PREFIXES_MAX) {
            throw line.error("more than " + PREFIXES_MAX + " prefixes");
        }
        return terms.withPrefix(prefix.group(1), prefix.group(2));
    }
}
