// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text.yaml;

import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;

/** Builds values from SnakeYAML's events. No Java object is constructed from a tag, and no type is guessed. */
final class YamlParser {

    static final int DEPTH_MAX = 32;

    /** With the format's limit on values, this limits the text that aliases may add to a document. */
    private static final int CHARS_PER_ALIASED_VALUE = 64;

    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
    private static final String CORE_TAG = "tag:yaml.org,2002:";

    private record Anchored(YamlValue value, long values, long chars) {}

    private final YamlFile file;
    private final YamlFormat format;
    private final String text;
    private final YamlSource source;
    private final Parser events;
    private final Map<String, Anchored> anchors = new HashMap<>();
    private Mark lastEvent;
    private long values;
    private long chars;
    private long aliasedValues;
    private long aliasedChars;

    private YamlParser(TextFile file, YamlFormat format, String text, boolean lenient) {
        LoaderOptions options = new LoaderOptions();
        // The caller has limited the file's size.
        options.setCodePointLimit(Integer.MAX_VALUE);
        this.file = new YamlFile(file);
        this.format = format;
        this.text = text;
        this.source = new YamlSource(text, lenient);
        this.events = new ParserImpl(source, options);
        this.lastEvent = source.getMark();
    }

    static YamlValue parse(TextFile file, YamlFormat format) throws BadTextFile {
        String written = file.textWithLineFeeds();
        String text = JsonText.asYaml(written).orElse(written);
        checkPrintable(file, text);
        YamlParser parser = new YamlParser(file, format, text, false);
        try {
            try {
                return parser.document();
            } catch (MarkedYAMLException e) {
                // Only as a second attempt, because the lenient source can alter block scalars that have tabs.
                parser = new YamlParser(file, format, text, true);
                return parser.document();
            }
        } catch (MarkedYAMLException e) {
            throw parser.syntaxError(e);
        } catch (YAMLException | IllegalArgumentException e) {
            // SnakeYAML throws the latter for some escape sequences.
            throw file.error("invalid YAML: " + e.getMessage());
        }
    }

    private static void checkPrintable(TextFile file, String text) throws BadTextFile {
        int line = 1;
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            line += c == '\n' ? 1 : 0;
            if (!Character.isSurrogate(c) && !StreamReader.isPrintable(c)) {
                throw file.error(line, "remove the control character U+%04X".formatted((int) c));
            }
        }
    }

    private BadTextFile syntaxError(MarkedYAMLException e) {
        Optional<String> mismatch = format.mismatch(text);
        if (mismatch.isPresent()) {
            return file.error(mismatch.get());
        }
        String problem = String.valueOf(e.getProblem());
        Mark context = e.getContextMark();
        Mark mark = e.getProblemMark() == null ? source.getMark() : e.getProblemMark();
        int line = mark.getLine() + 1;
        int lineEnd = text.indexOf('\n', Math.max(mark.getIndex(), lastEvent.getIndex()));
        int end = lineEnd < 0 ? text.length() : lineEnd;
        Optional<OddSpace> space = OddSpace.find(text, lastEvent, end);
        if (space.isPresent()) {
            return file.error(space.get().line(), space.get().reason());
        }
        if (problem.contains("(TAB)")) {
            return file.error(line, "YAML does not allow tabs here; indent with spaces");
        }
        if (text.startsWith("```", mark.getIndex())) {
            return file.error(line, "remove the Markdown code fence (```)");
        }
        if (text.startsWith("//", lastEvent.getIndex())) {
            return file.error(lastEvent.getLine() + 1, "a comment starts with '#', not with '//'");
        }
        if (text.startsWith("${", mark.getIndex() - 1)) {
            return file.error(line, "between brackets or braces, a value with ${...} needs quotes");
        }
        String start = context == null || context.getLine() + 1 == line || e.getContext() == null
                ? ""
                : " (" + e.getContext() + " that starts on line " + (context.getLine() + 1) + ")";
        return file.error(line, "invalid YAML: " + problem.replaceAll("\\R", " ") + start);
    }

    private YamlValue document() throws BadTextFile {
        events.getEvent();
        YamlValue document = null;
        while (events.getEvent().is(Event.ID.DocumentStart)) {
            YamlValue next = value("", 0);
            events.getEvent();
            if (document == null || document.isAbsent()) {
                document = next;
                Optional<String> mismatch =
                        next.isMapping() || next.isList() ? format.mismatch(next) : format.mismatch(text);
                if (mismatch.isPresent()) {
                    throw file.error(mismatch.get());
                }
            } else if (!next.isAbsent()) {
                throw file.error(next.line(), "expected one YAML document, but another starts here; remove '---'");
            }
        }
        if (document == null || document.isAbsent()) {
            throw file.error("the file is empty");
        }
        return document;
    }

    private YamlValue value(String name, int depth) throws BadTextFile {
        return value(events.getEvent(), name, depth);
    }

    private YamlValue value(Event event, String name, int depth) throws BadTextFile {
        lastEvent = event.getStartMark();
        int line = lastEvent.getLine() + 1;
        if (depth > DEPTH_MAX) {
            throw file.error(line, "nested more than " + DEPTH_MAX + " levels deep");
        }
        if (event instanceof AliasEvent alias) {
            return alias(alias.getAnchor(), line).named(name, line);
        }
        long valuesBefore = values++;
        long charsBefore = chars;
        YamlValue value = new YamlValue(file, name, line, content(event, name, depth));
        if (event instanceof NodeEvent node && node.getAnchor() != null) {
            anchors.put(node.getAnchor(), new Anchored(value, values - valuesBefore, chars - charsBefore));
        }
        return value;
    }

    private YamlValue alias(String anchor, int line) throws BadTextFile {
        Anchored anchored = anchors.get(anchor);
        if (anchored == null) {
            throw file.error(line, "'*" + anchor + "' refers to no earlier anchor; quote text that starts with '*'");
        }
        values += anchored.values();
        aliasedValues += anchored.values();
        chars += anchored.chars();
        aliasedChars += anchored.chars();
        if (aliasedValues > format.aliasedValuesMax()) {
            throw file.error(line, "aliases expand to more than " + format.aliasedValuesMax() + " values");
        }
        long charsMax = (long) format.aliasedValuesMax() * CHARS_PER_ALIASED_VALUE;
        if (aliasedChars > charsMax) {
            throw file.error(line, "aliases expand to more than " + charsMax + " characters");
        }
        return anchored.value();
    }

    private YamlValue.@Nullable Content content(Event event, String name, int depth) throws BadTextFile {
        if (event instanceof ScalarEvent scalar) {
            return scalar(scalar);
        }
        return event.is(Event.ID.MappingStart) ? mapping(depth) : sequence(name, depth);
    }

    private YamlValue.@Nullable Scalar scalar(ScalarEvent event) throws BadTextFile {
        String tag = event.getTag();
        if (tag != null && !tag.startsWith(CORE_TAG)) {
            throw file.error(event.getStartMark().getLine() + 1, "quote text that starts with '!'");
        }
        String value = text(event);
        if (event.isPlain() && NULLS.contains(value) && (value.isEmpty() || !(CORE_TAG + "str").equals(tag))) {
            return null;
        }
        Optional<OddSpace> space = oddSpace(event);
        space.ifPresent(found -> file.warn(found.line(), found.reason()));
        return new YamlValue.Scalar(value, style(event), space.orElse(null));
    }

    private String text(ScalarEvent event) {
        chars += event.getValue().length();
        return source.restore(event.getValue(), event.getScalarStyle() == ScalarStyle.DOUBLE_QUOTED);
    }

    private static YamlValue.Style style(ScalarEvent event) {
        if (event.getScalarStyle() == ScalarStyle.DOUBLE_QUOTED
                || event.getScalarStyle() == ScalarStyle.SINGLE_QUOTED) {
            return YamlValue.Style.QUOTED;
        }
        return event.getStartMark().getLine() == event.getEndMark().getLine()
                ? YamlValue.Style.PLAIN
                : YamlValue.Style.SEVERAL_LINES;
    }

    private Optional<OddSpace> oddSpace(ScalarEvent event) {
        return event.isPlain()
                ? OddSpace.find(text, event.getStartMark(), event.getEndMark().getIndex())
                : Optional.empty();
    }

    private YamlValue.Sequence sequence(String name, int depth) throws BadTextFile {
        List<YamlValue> items = new ArrayList<>();
        while (!events.checkEvent(Event.ID.SequenceEnd)) {
            items.add(value(name, depth + 1));
        }
        events.getEvent();
        return new YamlValue.Sequence(List.copyOf(items));
    }

    private String key(Event event, int depth) throws BadTextFile {
        lastEvent = event.getStartMark();
        int line = lastEvent.getLine() + 1;
        if (event instanceof AliasEvent) {
            return value(event, "", depth).text();
        }
        if (!(event instanceof ScalarEvent key)) {
            throw file.error(line, "a key must be text; quote it");
        }
        Optional<OddSpace> space = oddSpace(key);
        if (space.isPresent()) {
            throw file.error(space.get().line(), space.get().reason());
        }
        String name = text(key);
        if (key.getAnchor() != null) {
            YamlValue value = new YamlValue(file, "", line, new YamlValue.Scalar(name, style(key), null));
            anchors.put(key.getAnchor(), new Anchored(value, 1, name.length()));
        }
        return name;
    }

    private YamlValue.Mapping mapping(int depth) throws BadTextFile {
        Map<String, YamlValue> entries = new LinkedHashMap<>();
        List<YamlValue> merged = new ArrayList<>();
        while (!events.checkEvent(Event.ID.MappingEnd)) {
            Event event = events.getEvent();
            int line = event.getStartMark().getLine() + 1;
            String name = key(event, depth);
            YamlValue value = value(name, depth + 1).named(name, line);
            if (event instanceof ScalarEvent key && key.isPlain() && name.equals("<<")) {
                merged.addAll(value.items());
                continue;
            }
            YamlValue first = entries.putIfAbsent(name, value);
            if (first != null) {
                throw value.error("appears twice; remove it here or on line " + first.line());
            }
        }
        events.getEvent();
        for (YamlValue defaults : merged) {
            defaults.entries().forEach(entries::putIfAbsent);
        }
        return new YamlValue.Mapping(entries);
    }
}
