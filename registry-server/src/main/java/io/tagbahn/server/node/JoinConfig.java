// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.HostPort;
import io.tagbahn.server.node.config.ClusterSettings;
import io.tagbahn.server.node.config.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Settings for finding and joining a cluster.
 *
 * @param listen the address for other nodes; if empty, derived from the Thrift address
 * @param seeds the Thrift addresses of nodes to join
 * @param keys the directory of the cluster keys; empty if traffic between nodes is unencrypted
 * @param plain whether unencrypted traffic between nodes is allowed beyond loopback
 * @param connectionsMax open connections from other nodes
 * @param forget the time a departed node stays in the member list
 */
public record JoinConfig(
        Optional<ListenAddress> listen,
        List<HostPort> seeds,
        Optional<Path> keys,
        boolean plain,
        int connectionsMax,
        Duration forget) {

    public JoinConfig {
        seeds = List.copyOf(seeds);
    }

    static JoinConfig of(Settings settings) {
        return new JoinConfig(
                settings.get(ClusterSettings.LISTEN),
                settings.get(ClusterSettings.SEEDS),
                settings.get(ClusterSettings.KEYS_DIR),
                settings.get(ClusterSettings.PLAIN),
                settings.get(ClusterSettings.CONNECTIONS),
                settings.get(ClusterSettings.FORGET));
    }
}
