// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.terms;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads a UTF-8 file with one tag per line, or N-Triples. Skips blank lines and lines that start with {@code #}. Errors
 * include the line number.
 */
public final class TagsFile {

    /** Far more than one instance can register. */
    static final int TAGS_MAX = 1_000_000;

    /** Leaves room for a tag, its escapes and a comment. */
    static final int LINE_BYTES_MAX = 1 << 20;

    private static final String STANDARD_INPUT = "-";

    private TagsFile() {}

    /**
     * Reads the tags of a file.
     *
     * @param option the option that named the file, for error messages
     * @param name the file name, or {@code -} for standard input
     * @return the distinct tags in file order
     * @throws InvalidArgument with the file name and line number
     */
    public static List<Tag> read(String option, String name, InputStream standardInput, TermExpander terms) {
        boolean standard = name.equals(STANDARD_INPUT);
        String displayName = standard ? "standard input" : name;
        try (InputStream file = standard ? standardInput : Files.newInputStream(Path.of(name))) {
            return readAll(displayName, new BufferedInputStream(file), terms);
        } catch (NoSuchFileException e) {
            throw new InvalidArgument(option, "no such file: " + name);
        } catch (IOException e) {
            throw new InvalidArgument(option, "cannot read " + name + ": " + e.getMessage());
        }
    }

    private static List<Tag> readAll(String displayName, InputStream in, TermExpander terms) throws IOException {
        Set<Tag> tags = new LinkedHashSet<>();
        ByteArrayOutputStream line = new ByteArrayOutputStream(256);
        int number = 0;
        boolean more = true;
        while (more) {
            number++;
            String location = displayName + ":" + number;
            more = readLine(in, line, location);
            String text = decoded(line, location);
            if (number == 1 && text.startsWith("\uFEFF")) {
                text = text.substring(1);
            }
            text = text.strip();
            if (!text.isEmpty() && !text.startsWith("#")) {
                tags.add(tag(text, terms, location));
                if (tags.size() > TAGS_MAX) {
                    throw new InvalidArgument(location, "more than " + TAGS_MAX + " tags");
                }
            }
        }
        return new ArrayList<>(tags);
    }

    private static Tag tag(String text, TermExpander terms, String location) {
        try {
            return Tag.parse(terms.tag(text));
        } catch (InvalidArgument e) {
            throw e.at(location);
        }
    }

    /** Reads one line. Returns false at the end of the file. */
    private static boolean readLine(InputStream in, ByteArrayOutputStream line, String location) throws IOException {
        line.reset();
        while (true) {
            int c = in.read();
            if (c < 0 || c == '\n') {
                return c >= 0;
            }
            if (line.size() == LINE_BYTES_MAX) {
                throw new InvalidArgument(location, "longer than " + LINE_BYTES_MAX + " bytes");
            }
            line.write(c);
        }
    }

    /** Decodes strictly, so that a replacement character is never registered by accident. */
    private static String decoded(ByteArrayOutputStream line, String location) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(line.toByteArray()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new InvalidArgument(location, "not valid UTF-8");
        }
    }
}
