// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Folders;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.server.node.config.Settings;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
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
        Map<String, String> all = new HashMap<>();
        if (file != null) {
            all.putAll(fromFile(file));
        }
        for (String setting : set) {
            int equals = setting.indexOf('=');
            if (equals < 1) {
                throw new UsageError("--set expects KEY=VALUE, got '" + setting + "'");
            }
            all.put(
                    setting.substring(0, equals).strip(),
                    setting.substring(equals + 1).strip());
        }
        all.putAll(options);
        all.values().removeIf(String::isEmpty); // an empty value selects the default
        NodeConfig config = NodeConfig.parse(all);
        return all.containsKey(NodeSettings.DATA_DIR.key())
                ? config
                : config.withDataDirectory(dataDirectory(config, environment));
    }

    private static Map<String, String> fromFile(Path file) {
        try {
            return Settings.readFile(file);
        } catch (NoSuchFileException e) {
            throw new UsageError("--config: no such file: " + file);
        } catch (CharacterCodingException e) {
            throw new UsageError("--config " + file + " is not valid UTF-8");
        } catch (IOException e) {
            throw new UsageError("cannot read --config " + file + ": " + e.getMessage());
        }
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
