// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.server.node.InvalidConfig;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.Line;
import io.tagbahn.text.TextFile;
import java.io.File;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of {@code key=value} lines.
 *
 * <p>The syntax is that of {@link java.util.Properties}, plus trailing comments and quotes. That class cannot be used: it
 * reports no line numbers, and it accepts any line, so a typo becomes a key without a value.
 */
public final class SettingsFile {

    private static final Logger log = LoggerFactory.getLogger(SettingsFile.class);

    private static final int BYTES_MAX = 1 << 20;
    private static final int QUOTED_CHARS_MAX = 60;

    private static final Pattern KEY = Pattern.compile("([^=:\\h]*+)\\h*+([=:]?)");
    private static final Pattern SECTION = Pattern.compile("\\[[\\w .-]*+]");
    private static final Pattern ASSIGNMENT = Pattern.compile("(?<![^\\h,;])([\\w.-]++)\\h*+=");
    private static final Pattern OTHER_COMMENT = Pattern.compile("\\h(;|//)(\\h|$)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|.)", Pattern.DOTALL);

    private final Map<String, String> values = new HashMap<>();
    private final Map<String, Line> lines = new HashMap<>();

    private SettingsFile() {}

    /** @throws BadTextFile if the file cannot be read, or a line is malformed or ambiguous */
    public static SettingsFile read(Path file) throws BadTextFile {
        SettingsFile settings = new SettingsFile();
        TextFile content = TextFile.read(file, BYTES_MAX);
        if (content.text().isBlank()) {
            log.warn("{} is empty", file);
        }
        Iterator<Line> rest = content.lines().iterator();
        while (rest.hasNext()) {
            Line line = rest.next();
            String text = Line.strip(line.text());
            if (line.isBlankOrComment() || text.startsWith("!") || text.startsWith(";")) {
                continue;
            }
            if (SECTION.matcher(text).matches()) {
                log.warn("{}: ignoring {}; settings have no sections", line.location(), text);
            } else {
                settings.add(joined(line, rest));
            }
        }
        return settings;
    }

    /**
     * Applies a parser to the file's values, and adds the file and line to its error.
     *
     * @param overrides take precedence over the file
     */
    public <T> T parse(Map<String, String> overrides, Function<Map<String, String>, T> parser) {
        Map<String, String> all = new HashMap<>(values);
        all.putAll(overrides);
        try {
            return parser.apply(all);
        } catch (InvalidConfig e) {
            Line line = lines.get(e.key());
            throw line == null || overrides.containsKey(e.key()) ? e : e.at(line.location());
        }
    }

    /** Appends the lines that continue this one after a final backslash. */
    private static Line joined(Line first, Iterator<Line> rest) throws BadTextFile {
        StringBuilder text = new StringBuilder();
        Line last = first;
        while (isContinued(last)) {
            String part = last.text().stripLeading();
            text.append(part, 0, part.length() - 1);
            do {
                last = rest.hasNext() ? rest.next() : last.withText("");
            } while (last.text().stripLeading().startsWith("#"));
            if (assignedKey(last.text()).isPresent()) {
                throw first.error("the final backslash joins this line with the setting on line " + last.number()
                        + "; remove it");
            }
        }
        return first.withText(text + last.text().stripLeading());
    }

    private static boolean isContinued(Line line) {
        String text = line.text();
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == '\\') {
            end--;
        }
        return (text.length() - end) % 2 == 1 && line.content().endsWith("\\");
    }

    private void add(Line line) throws BadTextFile {
        String text = Line.strip(line.text());
        Matcher start = KEY.matcher(text);
        if (!start.lookingAt()
                || start.group(1).isEmpty()
                || (start.group(2).isEmpty()
                        && line.withText(text.substring(start.end())).isBlankOrComment())) {
            throw line.error("expected KEY=VALUE, got '" + shortened(text) + "'");
        }
        String key = unescaped(line, start.group(1)).toLowerCase(Locale.ROOT);
        // With its leading space, so that "key= # note" is a comment and "key=#1" is a value.
        String value = value(key, line.withText(text.substring(start.end())));
        String earlier = values.put(key, value);
        Line earlierLine = lines.put(key, line);
        if (earlierLine != null && !value.equals(earlier)) {
            log.warn(
                    "{}: {} is also set on line {}; the later value applies",
                    line.location(),
                    key,
                    earlierLine.number());
        }
    }

    private static String value(String key, Line written) throws BadTextFile {
        Optional<String> quoted = written.quoted();
        if (quoted.isPresent()) {
            return unescaped(written, quoted.get());
        }
        String content = written.content();
        String whole = Line.strip(written.text());
        if (!whole.equals(content) && isPath(key) && new File(whole).exists()) {
            // Earlier releases took the comment as part of the path, and may have stored data there.
            log.warn("{}: using '{}' as {}, because it exists; quote it or rename it", written.location(), whole, key);
            return whole;
        }
        if (content.startsWith("=")) {
            throw written.error("the value of " + key + " starts with '='; remove it, or quote the value");
        }
        if (OTHER_COMMENT.matcher(content).find()) {
            throw written.error("start a comment with #, or quote the value of " + key);
        }
        Optional<String> second = assignedKey(content);
        if (second.isPresent()) {
            throw written.error(second.get() + " needs a line of its own");
        }
        if (content.contains(" #") && !content.contains("\\ #")) {
            log.warn(
                    "{}: taking '{}' as the value of {}; quote it, or write '# ' before a comment",
                    written.location(),
                    content,
                    key);
        }
        return unescaped(written, content);
    }

    private static boolean isPath(String key) {
        return Settings.find(key)
                .filter(setting -> setting.kind() == Setting.Kind.PATH)
                .isPresent();
    }

    /** Returns the first setting that the text assigns. */
    private static Optional<String> assignedKey(String text) {
        return ASSIGNMENT
                .matcher(text)
                .results()
                .map(match -> match.group(1).toLowerCase(Locale.ROOT))
                .filter(key -> Settings.find(key).isPresent())
                .findFirst();
    }

    /** Resolves escapes. A backslash before a letter or digit is refused: it is nearly always from a Windows path. */
    private static String unescaped(Line line, String text) throws BadTextFile {
        StringBuilder result = new StringBuilder();
        Matcher escape = ESCAPE.matcher(text);
        int at = 0;
        while (escape.find()) {
            String escaped = escape.group(1);
            result.append(text, at, escape.start());
            if (escaped.startsWith("u") && escaped.length() > 1) {
                result.append((char) Integer.parseInt(escaped.substring(1), 16));
            } else if (Character.isLetterOrDigit(escaped.codePointAt(0))) {
                throw line.error("'\\" + escaped + "' is not allowed; write a backslash as \\\\, or use / in a path");
            } else {
                result.append(escaped);
            }
            at = escape.end();
        }
        if (text.indexOf('\\', at) >= 0) {
            throw line.error("a backslash continues a line only as its last character; write a backslash as \\\\");
        }
        return result.append(text, at, text.length()).toString();
    }

    private static String shortened(String text) {
        return text.length() <= QUOTED_CHARS_MAX ? text : text.substring(0, QUOTED_CHARS_MAX) + "...";
    }
}
