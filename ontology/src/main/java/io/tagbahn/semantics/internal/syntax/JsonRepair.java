// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import com.apicatalog.jsonld.json.JsonProvider;
import jakarta.json.JsonException;
import jakarta.json.stream.JsonGenerator;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParsingException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Finds what the JSON-LD processor would silently drop: text after the document, repeated keys, keys that no context
 * defines, and malformed IRIs, which it {@linkplain IriMask masks}.
 */
public final class JsonRepair {

    private static final int NO_CONTEXT = Integer.MAX_VALUE;

    private static final Pattern KEYWORD_FORM = Pattern.compile("@[A-Za-z]++");
    private static final Pattern KEYWORD = Pattern.compile("@(base|container|context|direction|graph|id|import|included"
            + "|index|json|language|list|nest|none|prefix|propagate|protected|reverse|set|type|value|version|vocab)");

    private static final Pattern FULL_IRI = Pattern.compile("[A-Za-z]++://|urn:");

    private final Predicate<String> isAxiomName;
    private final Consumer<String> bases;
    private final Warnings warnings;
    private final ParseMeter meter;
    private long maskedChars;
    /** The keys of each open object. */
    private final Deque<Set<String>> open = new ArrayDeque<>();

    private final Set<String> defined = new HashSet<>();
    private final Set<String> axiomKeys = new TreeSet<>();
    /** The depth of the object whose context is being read. */
    private int contextDepth = NO_CONTEXT;

    private String lastKey = "";
    private boolean hasContext;
    private boolean hasKeyword;
    private boolean hasFullIri;
    /** The first key that means nothing without a context. */
    private Optional<String> plainKey = Optional.empty();

    private JsonRepair(
            Predicate<String> isAxiomName, Consumer<String> bases, Warnings warnings, ParseMeter meter, int chars) {
        this.isAxiomName = isAxiomName;
        this.bases = bases;
        this.meter = meter;
        this.maskedChars = chars;
        this.warnings = warnings;
    }

    /**
     * @param text JSON that has passed {@link JsonPrecheck}
     * @param isAxiomName selects the keys that get a warning if no context defines them
     * @param bases receives each declared base IRI, which the processor does not report
     */
    public static String repaired(
            String text, Predicate<String> isAxiomName, Consumer<String> bases, Warnings warnings, ParseMeter meter) {
        JsonRepair repair = new JsonRepair(isAxiomName, bases, warnings, meter, text.length());
        StringWriter masked = new StringWriter(text.length());
        try (JsonParser parser = JsonProvider.instance().createParser(new StringReader(text))) {
            JsonGenerator out = JsonProvider.instance().createGenerator(masked);
            do {
                repair.copy(parser, out);
            } while (parser.hasNext());
            out.close();
        } catch (JsonParsingException e) {
            long offset = e.getLocation().getStreamOffset();
            throw offset < 0 || offset >= text.length()
                    ? BadDocument.at(text, text.length(), ParserMessages.TRUNCATED)
                    : BadDocument.at(text, (int) offset, "not valid JSON; check the commas, quotes and brackets here");
        } catch (JsonException | NoSuchElementException | NumberFormatException e) {
            throw BadDocument.anywhere("not valid JSON");
        }
        if (!repair.hasContext && repair.plainKey.isPresent()) {
            // Expanded JSON-LD has keywords and full IRIs instead of a context.
            if (!repair.hasKeyword || !repair.hasFullIri) {
                throw UnsupportedFormat.notJsonLd(text);
            }
            warnings.add(
                    "plain keys",
                    "ignored the properties that are not IRIs, such as " + Warnings.quoted(repair.plainKey.get())
                            + ", because the document has no @context");
        }
        repair.warnOfUndefinedKeys();
        meter.charge(2 * repair.maskedChars);
        return masked.toString();
    }

    private String mask(String string) {
        maskedChars += IriMask.maskedLength(string) - string.length();
        meter.requireBuffer(maskedChars);
        return IriMask.mask(string);
    }

    private void copy(JsonParser parser, JsonGenerator out) {
        switch (parser.next()) {
            case START_OBJECT -> {
                open.push(new HashSet<>());
                out.writeStartObject();
            }
            case END_OBJECT -> {
                contextDepth = open.size() <= contextDepth ? NO_CONTEXT : contextDepth;
                open.pop();
                out.writeEnd();
            }
            case START_ARRAY -> out.writeStartArray();
            case END_ARRAY -> out.writeEnd();
            case KEY_NAME -> {
                key(parser.getString(), parser.getLocation().getLineNumber());
                out.writeKey(mask(parser.getString()));
            }
            case VALUE_STRING -> {
                value(parser.getString());
                out.write(mask(parser.getString()));
            }
            default -> {
                lastKey = "";
                out.write(parser.getValue());
            }
        }
    }

    private void value(String value) {
        hasFullIri |= lastKey.equals("@type") && FULL_IRI.matcher(value).lookingAt();
        if (open.size() == contextDepth && SchemaOrgContext.hasAddress(value)) {
            defined.add("@vocab");
        }
        if (lastKey.equals("@base")) {
            bases.accept(value);
        }
        if (lastKey.equals("@language") && !RdfTerms.isLanguageTag(value)) {
            warnings.add(
                    "malformed language tags",
                    "ignored the text with the malformed language tag " + Warnings.quoted(value));
        }
        lastKey = "";
    }

    private void key(String key, long line) {
        lastKey = key;
        if (!open.element().add(key)) {
            warnings.add(
                    "repeated keys",
                    "line " + line + ": the key " + Warnings.quoted(key)
                            + " is repeated in one object, so only its last value is used; "
                            + "list the values in an array");
        }
        if (KEYWORD_FORM.matcher(key).matches() && !KEYWORD.matcher(key).matches()) {
            warnings.add(
                    "unknown keywords",
                    "line " + line + ": ignored " + Warnings.quoted(key) + ", which is not a JSON-LD keyword");
        }
        if (open.size() > contextDepth) {
            defined.add(key);
            return;
        }
        contextDepth = key.equals("@context") ? open.size() : NO_CONTEXT;
        hasContext |= key.equals("@context");
        hasKeyword |= KEYWORD.matcher(key).matches();
        hasFullIri |= FULL_IRI.matcher(key).lookingAt();
        if (plainKey.isEmpty() && !key.startsWith("@") && key.indexOf(':') < 0) {
            plainKey = Optional.of(key);
        }
        if (isAxiomName.test(key)) {
            axiomKeys.add(key);
        }
    }

    private void warnOfUndefinedKeys() {
        for (String key : axiomKeys) {
            if (!defined.contains(key) && !defined.contains("@vocab")) {
                warnings.add(
                        "undefined keys", "ignored the key " + Warnings.quoted(key) + ": define it in the @context");
            }
        }
    }
}
