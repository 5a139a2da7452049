// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.sync;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.RegisterRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes registrations in the format of {@link InstancesReader}. Fields that have their default are left out. */
final class InstancesWriter {

    /** Text that no YAML parser takes for syntax, a number, a boolean or null, in a block or between brackets. */
    private static final Pattern PLAIN =
            Pattern.compile("(?!(?i:null|true|false|yes|no|on|off|y|n)$)[A-Za-z_/][A-Za-z0-9_./@-]*");

    /** YAML allows an implicit key 1,024 characters. */
    private static final int IMPLICIT_KEY_CHARS_MAX = 1_000;

    private InstancesWriter() {}

    static void write(List<RegisterRequest> registrations, Consumer<String> lines) {
        if (registrations.isEmpty()) {
            lines.accept("instances: []");
            return;
        }
        lines.accept("instances: " + ExportMarks.START);
        for (RegisterRequest registration : registrations) {
            lines.accept("  - id: " + scalar(registration.instance().id().value()));
            fields(registration).forEach((key, value) -> lines.accept("    " + key + ": " + value));
        }
        lines.accept(ExportMarks.END);
    }

    private static Map<String, String> fields(RegisterRequest registration) {
        Instance instance = registration.instance();
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("service", scalar(instance.serviceName().value()));
        fields.put("host", scalar(instance.host().toString()));
        fields.put("port", scalar(instance.port()));
        if (!registration.tags().isEmpty()) {
            fields.put(
                    "tags",
                    registration.tags().stream()
                            .map(tag -> scalar(tag.spelling()))
                            .collect(Collectors.joining(", ", "[", "]")));
        }
        Map<String, Object> locality = new LinkedHashMap<>();
        instance.locality().node().ifPresent(node -> locality.put("node", node));
        instance.locality().zone().ifPresent(zone -> locality.put("zone", zone));
        instance.locality().region().ifPresent(region -> locality.put("region", region));
        putMapping(fields, "namedPorts", new TreeMap<>(instance.namedPorts()));
        putMapping(fields, "locality", locality);
        putMapping(fields, "metadata", new TreeMap<>(instance.metadata()));
        if (instance.weight() != Instance.WEIGHT_DEFAULT) {
            fields.put("weight", scalar(instance.weight()));
        }
        if (instance.status() != InstanceStatus.UP) {
            fields.put(
                    "status", instance.status().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        }
        instance.check().ifPresent(check -> putMapping(fields, "check", check(check)));
        return fields;
    }

    private static Map<String, Object> check(HealthCheck check) {
        Map<String, Object> fields = allFields(check);
        Map<String, Object> defaults =
                allFields(HealthCheck.of(new HealthProbe.Tcp()).every(check.interval()));
        defaults.put("intervalMillis", HealthCheck.INTERVAL_DEFAULT.toMillis());
        defaults.remove("kind");
        fields.entrySet().removeIf(field -> field.getValue().equals(defaults.getOrDefault(field.getKey(), "")));
        return fields;
    }

    private static Map<String, Object> allFields(HealthCheck check) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("kind", check.probe().text().split("=", 2)[0]);
        if (check.probe() instanceof HealthProbe.Http http) {
            fields.put("path", http.path());
            fields.put("hostHeader", http.host());
        } else if (check.probe() instanceof HealthProbe.Grpc grpc) {
            fields.put("grpcService", grpc.service());
        }
        fields.put("portName", check.portName());
        fields.put("tls", check.tls());
        fields.put("intervalMillis", check.interval().toMillis());
        fields.put("timeoutMillis", check.timeout().toMillis());
        fields.put("up", check.up());
        fields.put("down", check.down());
        fields.put("hiddenUntilPass", check.hiddenUntilPass());
        return fields;
    }

    private static void putMapping(Map<String, String> fields, String name, Map<String, ?> entries) {
        if (!entries.isEmpty()) {
            fields.put(
                    name,
                    entries.entrySet().stream()
                            .map(entry -> key(entry.getKey()) + ": " + scalar(entry.getValue()))
                            .collect(Collectors.joining(", ", "{", "}")));
        }
    }

    private static String key(String text) {
        String scalar = scalar(text);
        return scalar.length() > IMPLICIT_KEY_CHARS_MAX ? "? " + scalar + " " : scalar;
    }

    private static String scalar(Object value) {
        if (!(value instanceof String text) || PLAIN.matcher(text).matches()) {
            return value.toString();
        }
        StringBuilder quoted = new StringBuilder("\"");
        text.codePoints().forEach(c -> {
            if (c == '"' || c == '\\') {
                quoted.append('\\').appendCodePoint(c);
            } else if ((c >= ' ' && c <= '~') || (Character.isBmpCodePoint(c) && Character.isLetterOrDigit(c))) {
                quoted.appendCodePoint(c);
            } else {
                quoted.append(Character.isBmpCodePoint(c) ? "\\u%04x".formatted(c) : "\\U%08x".formatted(c));
            }
        });
        return quoted.append('"').toString();
    }
}
