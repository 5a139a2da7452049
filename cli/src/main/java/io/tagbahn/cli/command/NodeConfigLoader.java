// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Folders;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.server.node.config.Settings;
import io.tagbahn.server.node.config.SettingsFile;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.Causes;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds a node's configuration from a file, {@code --set} and options, in increasing order of precedence. */
final class NodeConfigLoader {

    private NodeConfigLoader() {}

    /**
     * Reads and validates the settings.
     *
     * @param file the settings file, if any
     * @param set {@code key=value} arguments
     * @param options option values by setting key
     */
    static NodeConfig read(
            @Nullable Path file, List<String> set, Map<String, String> options, Environment environment) {
        Map<String, String> overrides = new HashMap<>();
        for (String setting : set) {
            int equals = setting.indexOf('=');
            if (equals < 1) {
                throw new UsageError("--set expects KEY=VALUE, got '" + setting + "'");
            }
            overrides.put(
                    setting.substring(0, equals).strip().toLowerCase(Locale.ROOT),
                    setting.substring(equals + 1).strip());
        }
        overrides.putAll(options);
        try {
            return file == null
                    ? parse(overrides, environment)
                    : SettingsFile.read(file).parse(overrides, all -> parse(all, environment));
        } catch (BadTextFile e) {
            throw new UsageError(Causes.describe(e));
        }
    }

    private static NodeConfig parse(Map<String, String> given, Environment environment) {
        Map<String, String> all = new HashMap<>(given);
        // An empty value selects the default. An unknown key stays, to be refused.
        all.entrySet()
                .removeIf(entry -> entry.getValue().isEmpty()
                        && Settings.find(entry.getKey()).isPresent());
        NodeConfig config = NodeConfig.parse(all);
        return all.containsKey(NodeSettings.DATA_DIR.key())
                ? config
                : config.withDataDirectory(dataDirectory(config, environment));
    }

    /**
     * Returns the default data directory. It includes the port, so that a user's nodes get separate directories and a
     * node restarted on the same port keeps its identity.
     */
    private static Path dataDirectory(NodeConfig config, Environment environment) {
        int port = config.listen().port();
        if (port == 0) {
            return Folders.temporary(); // a node on an ephemeral port has no lasting identity
        }
        Path states = environment
                .variable("XDG_STATE_HOME")
                .map(Path::of)
                .filter(Path::isAbsolute) // the XDG specification says to ignore relative paths
                .orElseGet(() -> home(environment).resolve(".local").resolve("state"));
        return states.resolve("tagbahn").resolve(Integer.toString(port));
    }

    private static Path home(Environment environment) {
        return Path.of(
                environment.variable("HOME").orElseThrow(() -> new UsageError("HOME is not set; pass --data-dir DIR")));
    }
}
