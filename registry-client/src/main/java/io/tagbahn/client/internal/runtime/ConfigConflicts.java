// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.KeptConfig;
import io.tagbahn.client.NodesConfig;
import io.tagbahn.client.RegistryClientConfig;
import java.nio.file.Files;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds settings that are valid alone but could have no effect. It runs when the client is created, because the
 * {@code with...} methods may pass through such a combination.
 */
final class ConfigConflicts {

    private static final Logger log = LoggerFactory.getLogger(ConfigConflicts.class);

    private ConfigConflicts() {}

    /** @throws IllegalArgumentException if a setting cannot work; the message names it */
    static void check(RegistryClientConfig config) {
        check(config.kept());
        NodesConfig nodes = config.nodes();
        if (!nodes.following()) {
            NodesConfig defaults = NodesConfig.defaults();
            warnUnlessDefault("nodes.here", nodes.here(), defaults.here());
            warnUnlessDefault("nodes.refreshEvery", nodes.refreshEvery(), defaults.refreshEvery());
            warnUnlessDefault("nodes.nodesMax", nodes.nodesMax(), defaults.nodesMax());
        }
    }

    private static void check(KeptConfig kept) {
        if (kept.entriesMax() == 0 || kept.bytesMax() == 0) {
            String needsCache =
                    " needs a cache, but " + (kept.entriesMax() == 0 ? "kept.entriesMax" : "kept.bytesMax") + " is 0";
            if (kept.file().isPresent()) {
                throw new IllegalArgumentException("kept.file" + needsCache);
            }
            if (!kept.refreshEvery().isZero()) {
                throw new IllegalArgumentException("kept.refreshEvery" + needsCache);
            }
        }
        if (kept.file().filter(Files::isDirectory).isPresent()) {
            throw new IllegalArgumentException(
                    "kept.file must be a file, but " + kept.file().get() + " is a directory");
        }
    }

    private static void warnUnlessDefault(String key, Object value, Object defaultValue) {
        if (!value.equals(defaultValue)) {
            log.warn("{} has no effect, because nodes.following is false", key);
        }
    }
}
