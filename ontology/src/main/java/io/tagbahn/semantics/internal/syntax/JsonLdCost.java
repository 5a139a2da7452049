// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.syntax;

import com.apicatalog.jsonld.JsonLd;
import com.apicatalog.jsonld.JsonLdError;
import com.apicatalog.jsonld.JsonLdErrorCode;
import com.apicatalog.jsonld.JsonLdOptions;
import com.apicatalog.jsonld.document.JsonDocument;
import io.tagbahn.model.Iri;
import jakarta.json.JsonArray;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.io.StringReader;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Predicts the time that the JSON-LD processor takes, which cannot be interrupted once it has expanded a document. It
 * compares each value of a node's property with all earlier ones, and copies a list for each of its members.
 */
public final class JsonLdCost {

    /** Expansion is normally linear, but processes a scoped or embedded context again at each use. */
    private static final Duration EXPANSION_LEAST = Duration.ofSeconds(10);

    private static final long EXPANSION_NANOS_PER_CHAR = 1_000;
    private static final long STEPS_PER_COMPARISON = 5;
    private static final long STEPS_PER_COPY = 1;

    private static final String CONTEXT = "\"@context\"";

    private static final String TOO_WIDE = "in JSON-LD one property or list has many thousands of values;"
            + " convert the file with Jena's 'riot --output=turtle FILE'";

    private final ParseMeter meter;
    /** The number of values so far, by node and property. */
    private final Map<String, Map<String, Integer>> counts = new HashMap<>();

    private JsonLdCost(ParseMeter meter) {
        this.meter = meter;
    }

    /** Spends the work of converting a document to triples. Errors in the document are left to that conversion. */
    public static void spend(String text, Iri base, JsonLdOptions options, ParseMeter meter) {
        if (text.indexOf(CONTEXT) != text.lastIndexOf(CONTEXT)) {
            options.setTimeout(EXPANSION_LEAST.plusNanos(EXPANSION_NANOS_PER_CHAR * text.length()));
        }
        JsonArray expanded;
        try {
            options.setBase(URI.create(base.value()));
            expanded = JsonLd.expand(JsonDocument.of(new StringReader(text)))
                    .options(options)
                    .get();
        } catch (JsonLdError | RuntimeException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof JsonLdError error
                        && error.getCode() == JsonLdErrorCode.PROCESSING_TIMEOUT_EXCEEDED) {
                    throw meter.exhaust("it applies large JSON-LD contexts very often; use one context at the top");
                }
            }
            return;
        }
        new JsonLdCost(meter).visit(expanded);
    }

    private void visit(JsonValue value) {
        if (value instanceof JsonArray array) {
            array.forEach(this::visit);
        } else if (value instanceof JsonObject object && !object.containsKey("@value")) {
            object.forEach((key, values) -> {
                if (key.equals("@reverse") && values instanceof JsonObject reverse) {
                    reverse.forEach(this::visitReversed);
                    return;
                }
                if (values instanceof JsonArray array && key.equals("@list")) {
                    meter.spend(STEPS_PER_COPY * array.size() * array.size() / 2, TOO_WIDE);
                } else if (values instanceof JsonArray array && (key.equals("@type") || !key.startsWith("@"))) {
                    add(object, key, array.size());
                }
                visit(values);
            });
        }
    }

    private void visitReversed(String property, JsonValue subjects) {
        if (subjects instanceof JsonArray array) {
            array.stream().filter(JsonObject.class::isInstance).forEach(node -> add(node.asJsonObject(), property, 1));
        }
        visit(subjects);
    }

    private void add(JsonObject node, String property, int values) {
        long total = node.get("@id") instanceof JsonString id
                ? counts.computeIfAbsent(property, fresh -> new HashMap<>()).merge(id.getString(), values, Integer::sum)
                : values;
        meter.spend(STEPS_PER_COMPARISON * values * (total - values / 2 - 1), TOO_WIDE);
    }
}
