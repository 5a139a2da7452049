// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.server.access.AccessMode;
import io.tagbahn.server.node.config.ClusterSettings;
import io.tagbahn.server.node.config.HttpSettings;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.server.node.disk.DataDirectory;
import io.tagbahn.server.security.BadKeys;
import io.tagbahn.server.security.ClusterKeys;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The resources that a node opens before it binds any port.
 *
 * @param id the node's id, which is persisted in the data directory
 * @param keys authenticate and encrypt traffic between nodes; empty if that traffic is plaintext
 * @param access the tokens and the TLS certificate for clients
 */
record NodeResources(
        NodeConfig config,
        Node.Sources sources,
        DataDirectory directory,
        String id,
        Optional<ClusterKeys> keys,
        NodeAccess access) {

    /** @throws InvalidConfig if the settings do not fit this machine or the data directory */
    static NodeResources open(NodeConfig config, Node.Sources sources, CloseStack opened) {
        AccessMode mode = mode(config);
        DataDirectory directory = opened.add(DataDirectory.open(config.dataDirectory()));
        String id = directory.nodeId(config.id(), sources.random());
        Optional<ClusterKeys> keys = keys(config, sources, id);
        keys.ifPresent(opened::add);
        NodeAccess access = opened.add(NodeAccess.open(mode, config, directory, sources));
        return new NodeResources(config, sources, directory, id, keys, access);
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
