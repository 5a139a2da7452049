// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.server.node.InvalidConfig;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The values of a node's settings: those that the operator set, and the defaults of the rest. */
public final class Settings {

    private static final Logger log = LoggerFactory.getLogger(Settings.class);

    /** Every setting, including the deprecated ones. */
    public static final List<Setting<?>> ALL = Stream.of(
                    NodeSettings.ALL,
                    ClusterSettings.ALL,
                    AccessSettings.ALL,
                    LeaseSettings.ALL,
                    HealthSettings.ALL,
                    OntologySettings.ALL,
                    WatchSettings.ALL,
                    LimitSettings.ALL,
                    AdmissionSettings.ALL,
                    RpcSettings.ALL,
                    HttpSettings.ALL,
                    DnsSettings.ALL,
                    SparqlSettings.ALL,
                    TracingSettings.ALL,
                    DeprecatedSettings.ALL)
            .flatMap(List::stream)
            .toList();

    private final Map<String, String> values;

    /**
     * Validates each value on its own, even those of a disabled feature, so that a mistake shows before the feature is
     * enabled.
     *
     * @param values by key
     * @throws InvalidConfig if a key is unknown or a value is invalid
     */
    public Settings(Map<String, String> values) {
        this.values = new TreeMap<>(values);
        List<String> keys = ALL.stream().map(Setting::key).toList();
        this.values.forEach((key, value) -> {
            if (!keys.contains(key)) {
                throw new InvalidConfig(
                        key, value, "no such key; did you mean " + EditDistance.nearest(key, keys) + "?");
            }
        });
        for (Setting<?> setting : ALL) {
            if (values.containsKey(setting.key())) {
                get(setting);
            }
        }
    }

    /** Reads a UTF-8 file in the format of {@link Properties}, with or without a byte order mark. */
    public static Map<String, String> readFile(Path file) throws IOException {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
            reader.mark(1);
            if (reader.read() != '\uFEFF') {
                reader.reset();
            }
            properties.load(reader);
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
        return properties.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, properties::getProperty));
    }

    /** Returns the parsed value, or the default. */
    public <T> T get(Setting<T> setting) {
        return setting.parse(text(setting));
    }

    /** Returns whether the operator gave a non-empty value. */
    public boolean isSet(Setting<?> setting) {
        return !values.getOrDefault(setting.key(), "").isBlank();
    }

    /** Returns the exception that rejects the current value, for checks that involve several settings. */
    public InvalidConfig invalid(Setting<?> setting, String reason) {
        return setting.invalid(text(setting), reason);
    }

    /** Logs one warning that names all deprecated settings in use, if there are any. */
    public void warnIfDeprecated() {
        List<String> keys = DeprecatedSettings.ALL.stream()
                .filter(this::isSet)
                .map(Setting::key)
                .toList();
        if (!keys.isEmpty()) {
            log.warn("deprecated settings have no effect and can be removed: {}", String.join(", ", keys));
        }
    }

    /** Formats a setting for an error message, as in {@code lease.max (24h)}. */
    String describe(Setting<?> setting) {
        return setting.key() + " (" + text(setting) + ")";
    }

    private String text(Setting<?> setting) {
        return values.getOrDefault(setting.key(), setting.defaultText()).strip();
    }
}
