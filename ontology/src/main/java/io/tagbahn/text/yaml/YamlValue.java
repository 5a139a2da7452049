// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text.yaml;

import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.Durations;
import io.tagbahn.text.Suggestions;
import io.tagbahn.text.TextFile;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A value in a YAML or JSON document. The reader asks for the type it expects, so {@code no} and {@code 1.10} stay text
 * if text is expected. Every error has the form {@code FILE:LINE: key: cause}.
 */
public final class YamlValue {

    sealed interface Content {}

    record Scalar(String text) implements Content {}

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
    }

    private final TextFile file;
    private final String name;
    private final int line;
    private final @Nullable Content content;

    YamlValue(TextFile file, String name, int line, @Nullable Content content) {
        this.file = file;
        this.name = name;
        this.line = line;
        this.content = content;
    }

    /**
     * Parses a file that holds one document.
     *
     * @throws BadTextFile if it is empty, is not YAML, repeats a key or exceeds the limits on depth and aliases
     */
    public static YamlValue parse(TextFile file) throws BadTextFile {
        return YamlParser.parse(file);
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
        String text = text().strip();
        if (!text.matches("[+-]?[0-9]{1,18}") || Long.parseLong(text) < min || Long.parseLong(text) > max) {
            throw error("'" + text + "' is not a whole number from " + min + " to " + max);
        }
        return Integer.parseInt(text);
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
     * Returns the fields of a mapping. Keys match regardless of letter case, hyphens and underscores.
     *
     * @throws BadTextFile if the mapping has a key that is not among {@code names}
     */
    public Fields fields(String... names) throws BadTextFile {
        Map<String, YamlValue> byName = new HashMap<>();
        for (Map.Entry<String, YamlValue> entry : entries().entrySet()) {
            YamlValue value = entry.getValue();
            YamlValue first = byName.putIfAbsent(fieldName(entry.getKey(), value, List.of(names)), value);
            if (first != null) {
                throw value.error("appears twice; remove it here or on line " + first.line);
            }
        }
        return new Fields(this, byName);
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
        return file.error(line, name.isEmpty() ? reason : name + ": " + reason);
    }
}
