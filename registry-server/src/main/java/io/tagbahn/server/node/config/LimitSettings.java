// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.server.limits.MemoryLimits;
import java.util.List;
import java.util.OptionalLong;

/** The {@code limits.*} settings: the capacity of the store and the size of requests. */
public final class LimitSettings {

    public static final Setting<Long> BYTES = Setting.longBytes(
            "limits.bytes",
            "1024GiB",
            65_536,
            "Memory for registrations. Beyond it, new instances, tags and metadata are refused. Unless set, it is 3/8 of the heap"
                    + " that is left after 24 MiB, the ontologies and the collector's reserve.");

    public static final Setting<Integer> INSTANCES =
            Setting.count("limits.instances", 1_000_000, 1, 100_000_000, "Stored instances.");

    public static final Setting<Integer> ENTRIES =
            Setting.count("limits.entries", 5_000_000, 1, 100_000_000, "Stored entries (service names and tags).");

    public static final Setting<Integer> TAGS_PER_REGISTRATION = Setting.count(
            "limits.tags-per-registration",
            100_000,
            1,
            1_000_000,
            "Tags of one instance. They must also fit in three quarters of `rpc.frame-bytes`. Same on all nodes.");

    public static final Setting<Integer> TOMBSTONES = Setting.count(
            "limits.tombstones",
            100_000,
            1,
            100_000_000,
            "Remembered removed instances; the oldest is evicted. About 100 bytes each, allocated at start.");

    public static final Setting<Integer> OPERATOR_STATUSES = Setting.count(
            "limits.operator-statuses",
            10_000,
            1,
            1_000_000,
            "Instances with a status or weight override in one namespace. At the limit, a departed instance of the service with the most overrides loses its own. Instances that are out of service come last.");

    public static final Setting<Integer> TAGS_PER_QUERY =
            Setting.count("limits.tags-per-query", 10_000, 1, 1_000_000, "Tags in one `tagDiscover`.");

    public static final Setting<Integer> LEASES_PER_HEARTBEAT =
            Setting.count("limits.leases-per-heartbeat", 10_000, 1, 1_000_000, "Leases in one `heartbeat`.");

    public static final Setting<Integer> NAMES_PER_PAGE = Setting.count(
            "limits.names-per-page", 100_000, 1, 1_000_000, "Default and maximum page size of `serviceNames`.");

    public static final Setting<Integer> QUEUED_WRITES = Setting.count(
            "limits.queued-writes",
            10_000,
            1,
            1_000_000,
            "Queued writes. Further ones must be retried on another node.");

    static final List<Setting<?>> ALL = List.of(
            BYTES,
            INSTANCES,
            ENTRIES,
            TAGS_PER_REGISTRATION,
            TOMBSTONES,
            OPERATOR_STATUSES,
            TAGS_PER_QUERY,
            LEASES_PER_HEARTBEAT,
            NAMES_PER_PAGE,
            QUEUED_WRITES);

    private LimitSettings() {}

    public static MemoryLimits memory(Settings settings) {
        return MemoryLimits.ofThisJvm(
                settings.isSet(BYTES) ? OptionalLong.of(settings.get(BYTES)) : OptionalLong.empty());
    }
}
