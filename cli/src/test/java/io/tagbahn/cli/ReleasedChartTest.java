// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Every released alert and every released value of the Helm chart still exists. */
final class ReleasedChartTest {

    private static final Path CHART = Path.of("../deploy/helm/tagbahn");
    private static final Pattern ALERT = Pattern.compile("(?m)^ *- alert: (\\w+)$");

    @Test
    void everyAlertKeepsItsName() throws IOException {
        SortedSet<String> names = new TreeSet<>();
        ALERT.matcher(Files.readString(CHART.resolve("files/alerts.yaml")))
                .results()
                .forEach(alert -> names.add(alert.group(1)));
        Released.assertNothingRemoved("alerts.txt", names);
    }

    /** Helm refuses any value that the schema does not list. */
    @Test
    void everyValueIsStillAccepted() throws IOException {
        JsonObject schema = JsonParser.parseString(Files.readString(CHART.resolve("values.schema.json")))
                .getAsJsonObject();
        SortedSet<String> lines = new TreeSet<>();
        describe("values", schema, schema.getAsJsonObject("definitions"), lines);
        Released.assertNothingRemoved("chart-values.txt", lines);
    }

    /** Writes one line per permission, so that allowing more only adds lines. */
    private static void describe(String name, JsonObject schema, JsonObject definitions, SortedSet<String> lines) {
        lines.add(name);
        if (schema.has("$ref")) {
            String definition = schema.get("$ref").getAsString().substring("#/definitions/".length());
            describe(name, definitions.getAsJsonObject(definition), definitions, lines);
        }
        alternatives(schema, "type").forEach(type -> lines.add(name + " may be of type " + type.getAsString()));
        alternatives(schema, "enum").forEach(value -> lines.add(name + " may be " + value));
        if (schema.has("items")) {
            describe(name + "[]", schema.getAsJsonObject("items"), definitions, lines);
        }
        if (schema.has("properties")) {
            for (var field : schema.getAsJsonObject("properties").entrySet()) {
                describe(name + "." + field.getKey(), field.getValue().getAsJsonObject(), definitions, lines);
            }
        }
    }

    private static List<JsonElement> alternatives(JsonObject schema, String keyword) {
        JsonElement value = schema.get(keyword);
        if (value == null) {
            return List.of();
        }
        return value.isJsonArray() ? value.getAsJsonArray().asList() : List.of(value);
    }
}
