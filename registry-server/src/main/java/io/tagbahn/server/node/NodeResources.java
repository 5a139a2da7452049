// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.concurrent.Watchdog;
import io.tagbahn.server.access.AccessMode;
import io.tagbahn.server.node.config.ClusterSettings;
import io.tagbahn.server.node.config.HttpSettings;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.server.node.disk.DataDirectory;
import io.tagbahn.server.security.BadKeys;
import io.tagbahn.server.security.ClusterKeys;
import io.tagbahn.server.security.ReloadingTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The resources that a node opens before it binds any port.
 *
 * @param id the node's id, which is persisted in the data directory
 * @param keys authenticate and encrypt traffic between nodes; empty if that traffic is plaintext
 * @param access the tokens and the TLS certificate for clients
 * @param watchdog watches every thread that must not block; it is started last
 */
record NodeResources(
        NodeConfig config,
        Node.Sources sources,
        DataDirectory directory,
        String id,
        Optional<ClusterKeys> keys,
        NodeAccess access,
        Watchdog watchdog) {

    /** On a busy machine, a thread may wait this long for the CPU. */
    private static final long STALL_MILLIS_MIN = 700;

    private static final long STALL_MILLIS_MAX = 5_000;

    /** @throws InvalidConfig if the settings do not fit this machine or the data directory */
    static NodeResources open(NodeConfig config, Node.Sources sources, CloseStack opened) {
        AccessMode mode = mode(config);
        DataDirectory directory = opened.add(DataDirectory.open(config.dataDirectory()));
        String id = directory.nodeId(config.id(), sources.random());
        Optional<ClusterKeys> keys = keys(config, sources, id);
        keys.ifPresent(opened::add);
        NodeAccess access = opened.add(NodeAccess.open(mode, config, directory, keys, sources));
        return new NodeResources(config, sources, directory, id, keys, access, watchdog(config, sources));
    }

    /** A stall must be noticed within the peer timeout, after which the other nodes acknowledge writes without this one. */
    private static Watchdog watchdog(NodeConfig config, Node.Sources sources) {
        long millis = config.cluster().peerTimeout().toMillis() * 7 / 10;
        long millisMin = Math.max(STALL_MILLIS_MIN, sources.timeoutMin().toMillis());
        return new Watchdog(
                Duration.ofMillis(Math.max(millisMin, Math.min(STALL_MILLIS_MAX, millis))), sources.ticker());
    }

    /** Reads the certificates and keys again. */
    void reload() {
        access.tls().ifPresent(ReloadingTls::reload);
        keys.ifPresent(ClusterKeys::reload);
    }

    /** If either client port requires tokens, both do. */
    private static AccessMode mode(NodeConfig config) {
        AccessMode rpc = config.access().modeAt(NodeSettings.LISTEN, config.listen());
        AccessMode http = config.http()
                .listen()
                .map(listen -> config.access().modeAt(HttpSettings.LISTEN, listen))
                .orElse(rpc);
        return rpc == AccessMode.TOKENS ? rpc : http;
    }

    private static Optional<ClusterKeys> keys(NodeConfig config, Node.Sources sources, String id) {
        Optional<Path> folder = config.joining().keys();
        if (folder.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(ClusterKeys.open(folder.get(), config.cluster().name(), id, sources.clock()));
        } catch (BadKeys e) {
            throw ClusterSettings.KEYS_DIR.invalid(folder.get().toString(), String.valueOf(e.getMessage()));
        }
    }
}
