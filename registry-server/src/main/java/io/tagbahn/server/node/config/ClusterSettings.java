// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.model.HostPort;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.node.ListenAddress;
import io.tagbahn.server.ring.Placement;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The {@code cluster.*} settings: membership and replication. */
public final class ClusterSettings {

    private static final int SEEDS_MAX = 64;
    private static final int LOST_NODES_MAX = 1_024;
    private static final int NAME_BYTES_MAX = 64;

    /** A larger message between nodes would delay the others on its connection for too long. */
    private static final int COPY_BYTES_MAX = 2 << 20;

    public static final Setting<String> NAME = Setting.of(
            "cluster.name",
            Setting.Kind.TEXT,
            "tagbahn",
            ClusterSettings::checkName,
            "Up to 64 bytes. Nodes with another name cannot join.");

    public static final Setting<Integer> REPLICAS = Setting.countOrAll(
            "cluster.replicas",
            3,
            1,
            Placement.REPLICAS_MAX,
            Placement.ALL,
            "Nodes that store each entry, or `all`, which makes every read local. The cluster keeps its number until"
                    + " every member asks for the same new one.");

    public static final Setting<List<HostPort>> SEEDS = Setting.list(
            "cluster.seeds",
            "",
            SEEDS_MAX,
            HostPort::parse,
            "Thrift addresses of up to 64 nodes to join. Without seeds or remembered members, a node starts"
                    + " a new cluster.");

    public static final Setting<Optional<ListenAddress>> LISTEN = Setting.optional(
            "cluster.listen",
            Setting.Kind.ADDRESS,
            ListenAddress::parse,
            "TCP and UDP address for other nodes. Defaults to `node.listen` with the next port.");

    public static final Setting<Optional<Path>> KEYS_DIR = Setting.optionalPath(
            "cluster.keys-dir",
            "Keys from `tagbahn keys` that authenticate and encrypt traffic between nodes. Reloaded on"
                    + " change. Set on all nodes or none.");

    public static final Setting<Boolean> PLAIN = Setting.flag(
            "cluster.plain",
            false,
            "Lets a node without keys join a cluster although it requires tokens or listens beyond loopback."
                    + " Anyone who reaches `cluster.listen` can then change the registry.");

    public static final Setting<Integer> CONNECTIONS =
            Setting.count("cluster.connections", 4_096, 16, 1_000_000, "Open connections from other nodes.");

    public static final Setting<Duration> PEER_TIMEOUT = Setting.duration(
            "cluster.peer-timeout",
            "1s",
            Duration.ofMillis(50),
            Duration.ofMinutes(1),
            "Timeout of a request to another node. Same on all nodes.");

    public static final Setting<Duration> SETTLE = Setting.duration(
            "cluster.settle",
            "5s",
            Duration.ofMillis(50),
            Duration.ofMinutes(10),
            "Time allowed for a membership change to reach all nodes. Same on all nodes.");

    public static final Setting<Duration> REPAIR_INTERVAL = Setting.duration(
            "cluster.repair-interval",
            "15s",
            Duration.ofMillis(100),
            Duration.ofDays(1),
            "Interval between anti-entropy rounds.");

    public static final Setting<Duration> HANDOVER = Setting.duration(
            "cluster.handover",
            "30s",
            Duration.ofMillis(1),
            Duration.ofHours(1),
            "Time a leaving node waits for others to take over its data.");

    public static final Setting<Integer> HOT_READS_PER_SECOND = Setting.count(
            "cluster.hot-reads-per-second",
            200,
            0,
            1_000_000,
            "Read rate of one entry at which a node rotates among all owners instead of using the nearest. 0"
                    + " disables this.");

    public static final Setting<Duration> FORGET = Setting.duration(
            "cluster.forget",
            "10m",
            Duration.ofSeconds(1),
            Duration.ofDays(7),
            "Time a departed node stays in the member list. Reconnection attempts continue for at least a" + " day.");

    public static final Setting<List<String>> LOST_NODES = Setting.list(
            "cluster.lost-nodes",
            "",
            LOST_NODES_MAX,
            ClusterSettings::checkNodeId,
            "Ids of nodes that are gone for good, so that the rest can form a majority. Set it for one start only.");

    static final List<Setting<?>> ALL = List.of(
            NAME,
            REPLICAS,
            SEEDS,
            LISTEN,
            KEYS_DIR,
            PLAIN,
            CONNECTIONS,
            PEER_TIMEOUT,
            SETTLE,
            REPAIR_INTERVAL,
            HANDOVER,
            HOT_READS_PER_SECOND,
            FORGET,
            LOST_NODES);

    private ClusterSettings() {}

    public static ClusterConfig read(Settings settings) {
        return new ClusterConfig(
                settings.get(NAME),
                settings.get(REPLICAS),
                settings.get(PEER_TIMEOUT),
                settings.get(SETTLE),
                settings.get(REPAIR_INTERVAL),
                settings.get(HANDOVER),
                Math.min(COPY_BYTES_MAX, settings.get(RpcSettings.FRAME_BYTES) / 2),
                settings.get(HOT_READS_PER_SECOND),
                settings.get(FORGET),
                Set.copyOf(settings.get(LOST_NODES)));
    }

    private static String checkNodeId(String id) {
        if (!NodeSettings.isNodeId(id)) {
            throw Setting.invalidValue("must be node ids, separated by commas");
        }
        return id;
    }

    private static String checkName(String name) {
        if (name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
            throw Setting.invalidValue("must be between 1 and " + NAME_BYTES_MAX + " bytes long");
        }
        return name;
    }
}
