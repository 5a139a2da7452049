// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import com.apicatalog.jsonld.document.Document;
import com.apicatalog.jsonld.document.JsonDocument;
import com.apicatalog.jsonld.json.JsonProvider;
import jakarta.json.stream.JsonParser;
import java.io.StringReader;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Stands in for the JSON-LD context of schema.org, so that nothing is fetched. */
public final class SchemaOrgContext {

    private static final Set<String> ADDRESSES =
            Set.of("https://schema.org", "https://schema.org/", "http://schema.org", "http://schema.org/");

    /** The processor may copy the terms for each level of nesting. */
    private static final long BYTES_PER_LEVEL = 32 << 10;

    /** The longest prefix, by which each string may grow. */
    private static final long BYTES_PER_STRING = 100;

    private static final Map<String, Object> DEFINITIONS = definitions();

    private SchemaOrgContext() {}

    public static boolean hasAddress(String address) {
        return ADDRESSES.contains(address);
    }

    private static Map<String, Object> definitions() {
        Map<String, Object> terms = new TreeMap<>(SchemaOrgTerms.PREFIXES);
        terms.putAll(SchemaOrgTerms.ALIASES);

        SchemaOrgTerms.IRI_PROPERTIES.forEach(name -> terms.put(name, property(name, "@id")));
        SchemaOrgTerms.DATE_PROPERTIES.forEach(
                name -> terms.put(name, property(name, SchemaOrgTerms.VOCABULARY + "Date")));
        return Map.copyOf(terms);
    }

    private static Map<String, String> property(String name, String type) {
        return Map.of("@id", SchemaOrgTerms.VOCABULARY + name, "@type", type);
    }

    /**
     * Returns the context for a document, and charges the memory that {@link JsonPrecheck} could not foresee. It has
     * only the terms that the document mentions, because the processor defines them all again wherever the document
     * repeats the context.
     *
     * <p>The published context lists some 3,000 names, which this one leaves to its {@code @vocab}. Another vocabulary
     * would take those names over, so it is allowed only further out than the context.
     */
    public static Document forDocument(String text, ParseMeter meter) {
        Map<String, Object> terms = new TreeMap<>(Map.of("@vocab", SchemaOrgTerms.VOCABULARY));
        int depth = 0;
        int deepest = 0;
        int contextDepth = Integer.MAX_VALUE;
        int vocabularyDepth = 0;
        long vocabularyLine = 0;
        String key = "";
        try (JsonParser parser = JsonProvider.instance().createParser(new StringReader(text))) {
            while (parser.hasNext()) {
                JsonParser.Event event = parser.next();
                switch (event) {
                    case START_OBJECT -> deepest = Math.max(deepest, ++depth);
                    case END_OBJECT -> {
                        depth--;
                        key = "";
                    }
                    case KEY_NAME -> {
                        meter.charge(BYTES_PER_STRING);
                        key = parser.getString();
                        addDefinition(key, terms);
                    }
                    case VALUE_STRING, VALUE_NULL -> {
                        meter.charge(BYTES_PER_STRING);
                        String value = event == JsonParser.Event.VALUE_NULL ? "" : parser.getString();
                        addDefinition(value, terms);
                        if (key.equals("@vocab")
                                && !value.equals(SchemaOrgTerms.VOCABULARY)
                                && depth > vocabularyDepth) {
                            vocabularyDepth = depth;
                            vocabularyLine = parser.getLocation().getLineNumber();
                        } else if (hasAddress(value)) {
                            contextDepth = Math.min(contextDepth, key.equals("@import") ? depth - 1 : depth);
                        }
                    }
                    default -> {}
                }
            }
        }
        meter.charge(BYTES_PER_LEVEL * deepest);
        if (vocabularyDepth > contextDepth) {
            throw BadDocument.at(
                    vocabularyLine,
                    0,
                    "another @vocab cannot be combined with the context of schema.org;"
                            + " declare a prefix for your own terms, as in {\"shop\": \"https://shop.example/ns#\"}");
        }
        return JsonDocument.of(JsonProvider.instance()
                .createObjectBuilder(Map.<String, Object>of("@context", terms))
                .build());
    }

    private static void addDefinition(String string, Map<String, Object> terms) {
        int colon = string.indexOf(':');
        String name = colon < 0 ? string : string.substring(0, colon);
        Object definition = DEFINITIONS.get(name);
        if (definition != null) {
            terms.put(name, definition);
        }
    }
}
