// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text.yaml;

import io.tagbahn.annotation.Internal;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.Durations;
import io.tagbahn.text.JoinedNames;
import io.tagbahn.text.Suggestions;
import io.tagbahn.text.TextFile;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A value in a YAML or JSON document. The reader asks for the type it expects, so {@code no} and {@code 1.10} stay text
 * if text is expected. Every error has the form {@code FILE:LINE: key: cause}.
 *
 * @hidden
 */
@Internal
public final class YamlValue {

    sealed interface Content {}

    enum Style {
        QUOTED,
        PLAIN,
        SEVERAL_LINES
    }

    record Scalar(String text, Style style, @Nullable OddSpace oddSpace) implements Content {}

    record Sequence(List<YamlValue> items) implements Content {}

    record Mapping(Map<String, YamlValue> entries) implements Content {}

    /** The fields of a mapping whose keys are fixed. */
    public static final class Fields {

        private final YamlValue owner;
        private final Map<String, YamlValue> byName;

        private Fields(YamlValue owner, Map<String, YamlValue> byName) {
            this.owner = owner;
            this.byName = byName;
        }

        /** Returns a field, which may be {@linkplain YamlValue#isAbsent() absent}. */
        public YamlValue get(String name) {
            YamlValue value = byName.get(name);
            return value != null ? value : new YamlValue(owner.file, name, owner.line, null);
        }

        public boolean has(String name) {
            return !get(name).isAbsent();
        }

        /** Returns whether the key is there without a value, as a template leaves it for an unset variable. */
        public boolean isEmpty(String name) {
            return byName.containsKey(name) && !has(name);
        }
    }

    /** Compose's prefix for keys that only hold anchors or notes. */
    private static final String EXTENSION = "x-";

    private static final Pattern WORD = Pattern.compile("-?+[\\p{L}\\p{N}][\\p{L}\\p{M}\\p{N}_.:/=-]*+");
    private static final Pattern BETWEEN_WORDS = Pattern.compile("[\\s,;]++");

    /** Some JSON encoders write every number with a fraction. */
    private static final Pattern INTEGER = Pattern.compile("([+-]?[0-9]{1,18})(?:\\.0)?");

    /** Only so many words of a value are examined. */
    private static final int WORDS_MAX = 16;

    private static final int SHOWN_CHARS_MAX = 200;

    private final YamlFile file;
    private final String name;
    private final int line;
    private final @Nullable Content content;

    YamlValue(YamlFile file, String name, int line, @Nullable Content content) {
        this.file = file;
        this.name = name;
        this.line = line;
        this.content = content;
    }

    /**
     * Parses a file that holds one document.
     *
     * @throws BadTextFile if it is empty, is not YAML, repeats a key, exceeds the limits on depth and aliases, or has
     *     another format
     */
    public static YamlValue parse(TextFile file, YamlFormat format) throws BadTextFile {
        return YamlParser.parse(file, format);
    }

    /** Returns the first warnings about the whole file, as {@code FILE:LINE: key: cause}. Reading a value may add some. */
    public List<String> warnings() {
        return file.warnings();
    }

    YamlValue named(String newName, int newLine) {
        return new YamlValue(file, newName, newLine, content);
    }

    /** Returns the line of the value's key or, in a list, of the value itself. */
    public int line() {
        return line;
    }

    /** Returns whether the value is missing, empty or {@code null}. */
    public boolean isAbsent() {
        return content == null;
    }

    public boolean isMapping() {
        return content instanceof Mapping;
    }

    public boolean isList() {
        return content instanceof Sequence;
    }

    /** Returns the text of a required scalar. */
    public String text() throws BadTextFile {
        if (content instanceof Scalar scalar) {
            return scalar.text();
        }
        throw isAbsent() ? error("a value is required") : expected("a single value");
    }

    public int integer(int min, int max) throws BadTextFile {
        Matcher number = INTEGER.matcher(text().strip());
        long value = number.matches() ? Long.parseLong(number.group(1)) : Long.MIN_VALUE;
        if (value < min || value > max) {
            throw error("'" + text().strip() + "' is not a whole number from " + min + " to " + max);
        }
        return (int) value;
    }

    public boolean bool() throws BadTextFile {
        return switch (text().strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw error("'" + text() + "' is not true or false");
        };
    }

    public Duration duration() throws BadTextFile {
        try {
            return Durations.parse(text().strip().toLowerCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw error(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the items of a list. An absent value has none, and any other value counts as a list of one. */
    public List<YamlValue> items() {
        if (content instanceof Sequence sequence) {
            return sequence.items();
        }
        return isAbsent() ? List.of() : List.of(this);
    }

    /**
     * Returns the {@link #items} of a list of names or tags. Several words in place of a list, such as {@code a, b}, are
     * ambiguous and rejected. Other items that look like several names get a warning, unless they are quoted in a list.
     */
    public List<YamlValue> names() throws BadTextFile {
        if (content instanceof Scalar scalar && scalar.style() != Style.QUOTED) {
            List<String> words = words(scalar);
            if (words.size() > 1
                    && (scalar.style() == Style.SEVERAL_LINES || joined(scalar).size() > 1)) {
                throw error("'" + shown(scalar) + "' would be one name; write " + asList(words) + " for several, or [\""
                        + shown(scalar) + "\"] for one");
            } else if (words.size() > 1 && scalar.text().contains(" ")) {
                warnOfOneItem(scalar, words);
                return items();
            }
        }
        for (YamlValue item : items()) {
            if (item.content instanceof Scalar scalar && scalar.oddSpace() != null) {
                throw item.error("not a name");
            }
        }
        return phrases();
    }

    /** Returns the {@link #items} of a list of free text, and warns of those that look like several. */
    public List<YamlValue> phrases() {
        for (YamlValue item : items()) {
            if (item.content instanceof Scalar scalar && !(isList() && scalar.style() == Style.QUOTED)) {
                List<String> parts = joined(scalar);
                if (scalar.style() == Style.SEVERAL_LINES && scalar.text().contains(" - ")) {
                    item.warn("'" + shown(scalar) + "' is read as one item; indent all dashes of a list equally for"
                            + " separate items, or write [\"" + shown(scalar) + "\"] for this one");
                } else if (!parts.isEmpty()) {
                    item.warnOfOneItem(scalar, parts);
                } else if (scalar.style() == Style.SEVERAL_LINES
                        && words(scalar).size() > 1) {
                    item.warnOfOneItem(scalar, words(scalar));
                }
            }
        }
        return items();
    }

    /** Warns if the value of a key that takes one name looks like several. */
    public void warnIfSeveral() {
        if (content instanceof Scalar scalar
                && scalar.style() != Style.QUOTED
                && joined(scalar).size() > 1) {
            warn("'" + shown(scalar)
                    + "' is read as one name, because this key takes only one; quote it if you mean that");
        }
    }

    private static List<String> joined(Scalar scalar) {
        return JoinedNames.split(scalar.text());
    }

    /** Returns nothing unless the text consists of simple names or IRIs. */
    private static List<String> words(Scalar scalar) {
        List<String> words = List.of(BETWEEN_WORDS.split(scalar.text().strip(), WORDS_MAX));
        return words.stream()
                        .limit(WORDS_MAX - 1)
                        .allMatch(word -> word.isEmpty() || WORD.matcher(word).matches())
                ? words.stream().filter(word -> !word.isEmpty()).toList()
                : List.of();
    }

    private void warnOfOneItem(Scalar scalar, List<String> parts) {
        warn("'" + shown(scalar) + "' is read as one item; write " + asList(parts) + " for separate items, or [\""
                + shown(scalar) + "\"] for this one");
    }

    private static String asList(List<String> items) {
        return "[" + JoinedNames.example(items, YamlValue::shown, ", ") + "]";
    }

    private static String shown(Scalar scalar) {
        return shown(scalar.text());
    }

    private static String shown(String text) {
        String head = text.length() > SHOWN_CHARS_MAX ? text.substring(0, SHOWN_CHARS_MAX) + "..." : text;
        return head.replaceAll("[\\p{Cc}\\p{Cs}]", " ").strip();
    }

    /** Returns the entries of a mapping whose keys the user chooses, in file order. An absent value has none. */
    public Map<String, YamlValue> entries() throws BadTextFile {
        if (content instanceof Mapping mapping) {
            return Collections.unmodifiableMap(mapping.entries());
        }
        if (isAbsent()) {
            return Map.of();
        }
        throw expected("'key: value' entries");
    }

    /**
     * Returns the fields of a mapping. Keys match regardless of letter case, hyphens and underscores. Keys that start
     * with {@code x-} are ignored.
     *
     * @throws BadTextFile if the mapping has a key that is not among {@code names}
     */
    public Fields fields(String... names) throws BadTextFile {
        Map<String, YamlValue> byName = new HashMap<>();
        List<String> known = Arrays.asList(names);
        for (Map.Entry<String, YamlValue> entry : entries().entrySet()) {
            if (entry.getKey().startsWith(EXTENSION)) {
                continue;
            }
            YamlValue value = entry.getValue();
            YamlValue first = byName.putIfAbsent(fieldName(entry.getKey(), value, known), value);
            if (first != null) {
                throw value.error("appears twice; remove it here or on line " + first.line);
            }
        }
        return new Fields(this, byName);
    }

    /** Returns a field of what may be a mapping, whatever its other keys are. */
    YamlValue field(String key) {
        if (content instanceof Mapping mapping) {
            for (Map.Entry<String, YamlValue> entry : mapping.entries().entrySet()) {
                if (withoutSeparators(entry.getKey()).equalsIgnoreCase(key)) {
                    return entry.getValue();
                }
            }
        }
        return new YamlValue(file, key, line, null);
    }

    private static String fieldName(String key, YamlValue value, List<String> names) throws BadTextFile {
        if (names.contains(key)) {
            return key;
        }
        for (String candidate : names) {
            if (withoutSeparators(candidate).equalsIgnoreCase(withoutSeparators(key))) {
                return candidate;
            }
        }
        throw value.error("unknown key; "
                + Suggestions.nearest(key, names)
                        .map(nearest -> "did you mean '" + nearest + "'?")
                        .orElse("the keys here are " + String.join(", ", names)));
    }

    private static String withoutSeparators(String key) {
        return key.replace("-", "").replace("_", "");
    }

    private BadTextFile expected(String kind) {
        String found = isList() ? "a list" : isMapping() ? "'key: value' entries" : "a single value";
        return error("expected " + kind + ", but found " + found);
    }

    /** Returns the exception that rejects this value. */
    public BadTextFile error(String reason) {
        if (content instanceof Scalar scalar && scalar.oddSpace() != null) {
            return file.error(scalar.oddSpace().line(), scalar.oddSpace().reason());
        }
        return file.error(line, name.isEmpty() ? reason : name + ": " + reason);
    }

    /** Adds to the file's {@link #warnings}. */
    public void warn(String reason) {
        file.warn(line, shown(name) + ": " + reason);
    }
}
