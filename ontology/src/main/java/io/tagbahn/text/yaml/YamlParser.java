// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text.yaml;

import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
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
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;

/** Builds values from SnakeYAML's events. No Java object is constructed from a tag, and no type is guessed. */
final class YamlParser {

    static final int DEPTH_MAX = 32;

    /** The values that aliases may add to a document. This stops a small file from expanding exponentially. */
    static final int ALIASED_VALUES_MAX = 1_000_000;

    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

    private record Anchored(YamlValue value, long size) {}

    private final TextFile file;
    private final Parser events;
    private final Map<String, Anchored> anchors = new HashMap<>();
    private long values;
    private long aliasedValues;

    private YamlParser(TextFile file, String text) {
        LoaderOptions options = new LoaderOptions();
        // The caller has limited the file's size.
        options.setCodePointLimit(Integer.MAX_VALUE);
        this.file = file;
        this.events = new ParserImpl(new StreamReader(new StringReader(text)), options);
    }

    static YamlValue parse(TextFile file) throws BadTextFile {
        String text = file.textWithLineFeeds();
        try {
            return new YamlParser(file, text).document();
        } catch (MarkedYAMLException e) {
            throw syntaxError(file, e);
        } catch (ReaderException e) {
            int offset = text.indexOf(e.getCodePoint());
            throw file.error(
                    (int) (text.substring(0, Math.max(offset, 0)) + "x").lines().count(),
                    "remove the control character U+%04X".formatted(e.getCodePoint()));
        } catch (YAMLException | IllegalArgumentException e) {
            // SnakeYAML throws the latter for some escape sequences.
            throw file.error("invalid YAML: " + e.getMessage());
        }
    }

    private static BadTextFile syntaxError(TextFile file, MarkedYAMLException e) {
        String problem = String.valueOf(e.getProblem());
        Mark context = e.getContextMark();
        Mark mark = e.getProblemMark();
        int line = mark == null ? 1 : mark.getLine() + 1;
        if (problem.contains("(TAB)")) {
            return file.error(line, "YAML does not allow tabs here; indent with spaces");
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
        Event event = events.getEvent();
        int line = event.getStartMark().getLine() + 1;
        if (depth > DEPTH_MAX) {
            throw file.error(line, "nested more than " + DEPTH_MAX + " levels deep");
        }
        if (event instanceof AliasEvent alias) {
            return alias(alias.getAnchor(), line).named(name, line);
        }
        long before = values++;
        YamlValue value = new YamlValue(file, name, line, content(event, name, depth));
        if (event instanceof NodeEvent node && node.getAnchor() != null) {
            anchors.put(node.getAnchor(), new Anchored(value, values - before));
        }
        return value;
    }

    private YamlValue alias(String anchor, int line) throws BadTextFile {
        Anchored anchored = anchors.get(anchor);
        if (anchored == null) {
            throw file.error(line, "'*" + anchor + "' refers to no earlier anchor; quote text that starts with '*'");
        }
        values += anchored.size();
        aliasedValues += anchored.size();
        if (aliasedValues > ALIASED_VALUES_MAX) {
            throw file.error(line, "aliases expand to more than " + ALIASED_VALUES_MAX + " values");
        }
        return anchored.value();
    }

    private YamlValue.@Nullable Content content(Event event, String name, int depth) throws BadTextFile {
        if (event instanceof ScalarEvent scalar) {
            if (scalar.getTag() != null && !scalar.getTag().startsWith("tag:yaml.org,2002:")) {
                throw file.error(event.getStartMark().getLine() + 1, "quote text that starts with '!'");
            }
            boolean absent = scalar.isPlain() && NULLS.contains(scalar.getValue());
            return absent ? null : new YamlValue.Scalar(scalar.getValue());
        }
        if (event.is(Event.ID.MappingStart)) {
            return mapping(depth);
        }
        List<YamlValue> items = new ArrayList<>();
        while (!events.checkEvent(Event.ID.SequenceEnd)) {
            items.add(value(name, depth + 1));
        }
        events.getEvent();
        return new YamlValue.Sequence(List.copyOf(items));
    }

    private YamlValue.Mapping mapping(int depth) throws BadTextFile {
        Map<String, YamlValue> entries = new LinkedHashMap<>();
        List<YamlValue> merged = new ArrayList<>();
        while (!events.checkEvent(Event.ID.MappingEnd)) {
            Event event = events.getEvent();
            int line = event.getStartMark().getLine() + 1;
            if (!(event instanceof ScalarEvent key)) {
                throw file.error(line, "a key must be text; quote it");
            }
            String name = key.getValue();
            YamlValue value = value(name, depth + 1).named(name, line);
            if (key.isPlain() && name.equals("<<")) {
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
