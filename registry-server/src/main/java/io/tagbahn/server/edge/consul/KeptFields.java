// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.edge.http.LenientJson;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The fields of one of Consul's objects that have no counterpart in an instance. They are checked, stored as JSON, and
 * returned as they were sent.
 *
 * @param sample a tree of {@link Documents} that sets every field, and so gives the type of each
 */
record KeptFields(Map<String, Object> sample) {

    private static final String TEXT = "text";
    private static final Map<String, Object> LOCALITY = struct("Region", TEXT, "Zone", TEXT);

    static final KeptFields SERVICE = new KeptFields(struct(
            "EnableTagOverride",
            true,
            "Ports",
            List.of(struct("Name", TEXT, "Port", 1, "Default", true)),
            "TaggedAddresses",
            mapOf(struct("Address", TEXT, "Port", 1)),
            "SocketPath",
            TEXT,
            "Locality",
            LOCALITY));

    static final KeptFields NODE =
            new KeptFields(struct("ID", TEXT, "TaggedAddresses", mapOf(TEXT), "Locality", LOCALITY));

    static final KeptFields AGENT_CHECK = new KeptFields(struct("OutputMaxSize", 1));

    /** Consul's catalog does not run a check's definition either. It keeps it for external monitors. */
    static final KeptFields CATALOG_CHECK = new KeptFields(struct(
            "Output", TEXT,
            "Type", TEXT,
            "Interval", TEXT,
            "Timeout", TEXT,
            "ExposedPort", 1,
            "Definition", definition()));

    private static Map<String, Object> definition() {
        Map<String, Object> fields = struct("Header", mapOf(List.of(TEXT)), "ScriptArgs", List.of(TEXT));
        List.of("HTTP", "Method", "Body", "TCP", "UDP", "GRPC", "H2PING", "OSService", "TLSServerName")
                .forEach(name -> fields.put(name, TEXT));
        List.of("TTL", "Interval", "Timeout", "DeregisterCriticalServiceAfter").forEach(name -> fields.put(name, TEXT));
        List.of("TLSSkipVerify", "TCPUseTLS", "GRPCUseTLS", "H2PingUseTLS", "DisableRedirects")
                .forEach(name -> fields.put(name, true));
        return fields;
    }

    /** Does not use {@link Documents}, whose own initialization needs these samples. */
    private static Map<String, Object> struct(Object... namesAndValues) {
        Map<String, Object> struct = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            struct.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return struct;
    }

    private static SortedMap<String, Object> mapOf(Object value) {
        return new TreeMap<>(Map.of("key", value));
    }

    /**
     * Returns those of the fields that an object sets, as the text to store. It is empty if the object sets none.
     *
     * @throws InvalidArgument if a field has the wrong type, or contains an unknown field
     */
    String text(LenientJson object) {
        Map<String, Object> fields = setFields(object, sample);
        return fields.isEmpty() ? "" : json(fields);
    }

    /** Returns a stored text that sets every field. */
    String sampleText() {
        return json(sample);
    }

    private static String json(Map<String, Object> fields) {
        return StandardCharsets.UTF_8.decode(Documents.json(fields)).toString();
    }

    /** Returns the fields in a stored text. A malformed text, which only another API can have stored, has none. */
    Map<String, Object> restore(String text) {
        try {
            return text.isEmpty()
                    ? Map.of()
                    : setFields(
                            LenientJson.parse(StandardCharsets.UTF_8.encode(text), Instance.METADATA_BYTES_MAX),
                            sample);
        } catch (InvalidArgument e) {
            return Map.of();
        }
    }

    private static Map<String, Object> setFields(LenientJson object, Map<String, Object> sample) {
        Map<String, Object> fields = new LinkedHashMap<>();
        sample.forEach((name, type) -> {
            LenientJson field = object.get(name);
            // A map keeps its keys even if their values are zero.
            if (type instanceof SortedMap ? !field.fields().isEmpty() : !BodyFields.isZero(field)) {
                fields.put(name, read(field, type));
            }
        });
        return fields;
    }

    @SuppressWarnings("unchecked") // the samples' keys are strings
    private static Object read(LenientJson value, Object type) {
        if (type instanceof SortedMap<?, ?> map) {
            Object valueType = map.values().iterator().next();
            SortedMap<String, Object> entries = new TreeMap<>();
            value.fields().forEach((key, entry) -> entries.put(key, read(entry, valueType)));
            return entries;
        }
        if (type instanceof Map<?, ?>) {
            Map<String, Object> struct = (Map<String, Object>) type;
            BodyFields.allowOnly(value, struct.keySet());
            Map<String, Object> fields = new LinkedHashMap<>();
            struct.forEach((name, fieldType) -> {
                // Go cannot read an empty string as a duration, so an empty text is left out.
                Object field = read(value.get(name), fieldType);
                if (!field.equals("")) {
                    fields.put(name, field);
                }
            });
            return fields;
        }
        if (type instanceof List<?> list) {
            return value.items().stream().map(item -> read(item, list.get(0))).toList();
        }
        if (type instanceof Integer) {
            return value.integer(0);
        }
        return type instanceof Boolean ? value.flag() : value.text();
    }
}
