// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.node.InvalidConfig;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One node setting: its key, type, default, range and description. Read its value with {@link Settings#get}.
 *
 * @param <T> the type of the parsed value
 */
public final class Setting<T> {

    /** The syntax of a value, as the settings reference names it. */
    public enum Kind {
        TEXT("text"),
        BOOLEAN("boolean"),
        LIST("list"),
        ADDRESS("address"),
        PATH("path"),
        COUNT("number"),
        BYTES("size"),
        DURATION("duration");

        private final String label;

        Kind(String label) {
            this.label = label;
        }

        @Override
        public String toString() {
            return label;
        }

        public boolean isNumeric() {
            return this == COUNT || this == BYTES || this == DURATION;
        }
    }

    private final String key;
    private final Kind kind;
    private final String defaultText;
    private final Optional<NumberRange> range;
    private final Function<String, T> parser;
    private final String description;

    /** @param parser receives stripped text; throws {@link InvalidArgument} or {@link InvalidConfig} to reject it */
    private Setting(
            String key,
            Kind kind,
            String defaultText,
            Optional<NumberRange> range,
            Function<String, T> parser,
            String description) {
        this.key = key;
        this.kind = kind;
        this.defaultText = defaultText;
        this.range = range;
        this.parser = parser;
        this.description = description;
    }

    static <T> Setting<T> of(
            String key, Kind kind, String defaultText, Function<String, T> parser, String description) {
        return new Setting<>(key, kind, defaultText, Optional.empty(), parser, description);
    }

    /** A setting without a default. An empty value means "not set". */
    static <T> Setting<Optional<T>> optional(String key, Kind kind, Function<String, T> parser, String description) {
        return of(
                key,
                kind,
                "",
                text -> text.isEmpty() ? Optional.empty() : Optional.of(parser.apply(text)),
                description);
    }

    static Setting<Path> path(String key, String defaultText, String description) {
        return of(key, Kind.PATH, defaultText, Setting::parsePath, description);
    }

    static Setting<Optional<Path>> optionalPath(String key, String description) {
        return optional(key, Kind.PATH, Setting::parsePath, description);
    }

    static Setting<Boolean> flag(String key, boolean defaultValue, String description) {
        return of(key, Kind.BOOLEAN, Boolean.toString(defaultValue), oneOf(List.of(true, false)), description);
    }

    /** A comma-separated list. Blank items are ignored. */
    static <T> Setting<List<T>> list(
            String key, String defaultText, int itemsMax, Function<String, T> itemParser, String description) {
        Function<String, List<T>> parser = text -> {
            List<String> items = Arrays.stream(text.split(",", -1))
                    .map(String::strip)
                    .filter(item -> !item.isEmpty())
                    .toList();
            if (items.size() > itemsMax) {
                throw new InvalidConfig(key, items.size() + " items", "must have at most " + itemsMax + " items");
            }
            return items.stream().map(item -> parse(key, item, itemParser)).toList();
        };
        return of(key, Kind.LIST, defaultText, parser, description);
    }

    static Setting<Integer> count(String key, int defaultValue, int min, int max, String description) {
        return numeric(
                key,
                Integer.toString(defaultValue),
                new NumberRange(Kind.COUNT, min, max),
                Math::toIntExact,
                description);
    }

    /** A count that also accepts the word {@code all}, for which it has the value {@code all}. */
    static Setting<Integer> countOrAll(String key, int defaultValue, int min, int max, int all, String description) {
        NumberRange range = new NumberRange(Kind.COUNT, min, max);
        Function<String, Integer> parser = text -> {
            try {
                return text.equalsIgnoreCase("all") ? all : Math.toIntExact(range.parse(text));
            } catch (InvalidArgument e) {
                throw invalidValue(e.reason() + ", or all");
            }
        };
        return new Setting<>(key, Kind.COUNT, Integer.toString(defaultValue), Optional.of(range), parser, description);
    }

    static Setting<Integer> bytes(String key, String defaultText, int min, int max, String description) {
        return numeric(key, defaultText, new NumberRange(Kind.BYTES, min, max), Math::toIntExact, description);
    }

    /** A memory budget of up to 1 TiB. */
    static Setting<Long> longBytes(String key, String defaultText, long min, String description) {
        return numeric(key, defaultText, new NumberRange(Kind.BYTES, min, 1L << 40), bytes -> bytes, description);
    }

    static Setting<Duration> duration(String key, String defaultText, Duration min, Duration max, String description) {
        return numeric(
                key,
                defaultText,
                new NumberRange(Kind.DURATION, min.toMillis(), max.toMillis()),
                Duration::ofMillis,
                description);
    }

    private static <T> Setting<T> numeric(
            String key, String defaultText, NumberRange range, Function<Long, T> convert, String description) {
        return new Setting<>(
                key,
                range.kind(),
                defaultText,
                Optional.of(range),
                text -> convert.apply(range.parse(text)),
                description);
    }

    /** Returns a parser for a fixed set of values, each written as its {@code toString()} in any letter case. */
    static <T> Function<String, T> oneOf(List<T> values) {
        return text -> values.stream()
                .filter(value -> value.toString().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> invalidValue("must be one of "
                        + values.stream().map(Object::toString).collect(Collectors.joining(", "))));
    }

    /** The exception with which a parser rejects its text; {@link #parse} adds the key and the value. */
    static InvalidArgument invalidValue(String reason) {
        return new InvalidArgument("value", reason);
    }

    private static Path parsePath(String text) {
        if (text.isEmpty()) {
            throw invalidValue("must not be empty");
        }
        if (text.startsWith("~/") && !Files.exists(Path.of("~"))) {
            throw invalidValue("only a shell expands ~; write the full path");
        }
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw invalidValue("is not a valid path: " + e.getReason());
        }
    }

    /**
     * Parses a value of this setting.
     *
     * @throws InvalidConfig if the text is malformed or out of range
     */
    public T parse(String text) {
        return parse(key, text.strip(), parser);
    }

    private static <T> T parse(String key, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (InvalidArgument e) {
            throw new InvalidConfig(key, text, e.field().equals("value") ? e.reason() : e.field() + " " + e.reason());
        }
    }

    /** Returns the exception that rejects a value of this setting. */
    public InvalidConfig invalid(String value, String reason) {
        return new InvalidConfig(key, value, reason);
    }

    public String key() {
        return key;
    }

    public Kind kind() {
        return kind;
    }

    /** The default as it would be written in a settings file; empty if there is none. */
    public String defaultText() {
        return defaultText;
    }

    /** The allowed values of a numeric setting. */
    public Optional<NumberRange> range() {
        return range;
    }

    /** One or two sentences of Markdown for the settings reference. */
    public String description() {
        return description;
    }

    @Override
    public String toString() {
        return key;
    }
}
