// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.rpc.RpcLimits;
import java.time.Duration;
import java.util.List;

/** The {@code rpc.*} settings: the Thrift server. */
public final class RpcSettings {

    public static final Setting<Integer> THREADS =
            Setting.count("rpc.threads", 0, 0, 1_024, "Event loops. 0 means one per processor, up to 16.");

    public static final Setting<Integer> FRAME_BYTES = Setting.bytes(
            "rpc.frame-bytes",
            "16384000",
            65_536,
            RpcLimits.FRAME_BYTES_MAX,
            "Size of one message. A larger request closes the connection; a larger response is paged or"
                    + " fails. Same on all nodes.");

    public static final Setting<Integer> STRING_BYTES = Setting.bytes(
            "rpc.string-bytes", "16384000", 16_384, RpcLimits.FRAME_BYTES_MAX, "Size of one string in a request.");

    public static final Setting<Integer> CONTAINER_ENTRIES = Setting.count(
            "rpc.container-entries",
            1_000_000,
            1_000,
            100_000_000,
            "List and map elements in one request. Unless set, at most one for every 512 bytes of the heap.");

    public static final Setting<Integer> DEPTH = Setting.count("rpc.depth", 32, 8, 512, "Nesting depth of a message.");

    public static final Setting<Integer> CONNECTIONS = Setting.count(
            "rpc.connections",
            10_000,
            1,
            1_000_000,
            "Open connections. Unless set, at most one for every 32 KiB of the heap.");

    public static final Setting<Integer> CALLS_PER_CONNECTION = Setting.count(
            "rpc.calls-per-connection",
            1_024,
            1,
            1_000_000,
            "In-flight requests on a connection before reading pauses.");

    public static final Setting<Integer> CALLS = Setting.count(
            "rpc.calls", 65_536, 1, 10_000_000, "In-flight requests on all connections before reading pauses.");

    public static final Setting<Long> INBOUND_BYTES = Setting.longBytes(
            "rpc.inbound-bytes",
            "256MiB",
            65_536,
            "Memory for all partly received messages. A connection that exceeds it is closed. Unless set, at most 1/4 of the heap, but enough for two messages.");

    public static final Setting<Integer> OUTBOUND_BYTES = Setting.bytes(
            "rpc.outbound-bytes", "1MiB", 1_024, 1 << 30, "Unsent responses on a connection before reading pauses.");

    public static final Setting<Duration> FIRST_FRAME_TIMEOUT = Setting.duration(
            "rpc.first-frame-timeout",
            "10s",
            Duration.ofMillis(10),
            Duration.ofDays(1),
            "Time to complete the first message, from its first byte.");

    public static final Setting<Duration> STALLED_FRAME_TIMEOUT = Setting.duration(
            "rpc.stalled-frame-timeout",
            "30s",
            Duration.ofMillis(10),
            Duration.ofDays(1),
            "Time a request or response may make no progress.");

    public static final Setting<Duration> IDLE_TIMEOUT = Setting.duration(
            "rpc.idle-timeout",
            "10m",
            Duration.ofMillis(10),
            Duration.ofDays(1),
            "Time an idle connection stays open.");

    static final List<Setting<?>> ALL = List.of(
            THREADS,
            FRAME_BYTES,
            STRING_BYTES,
            CONTAINER_ENTRIES,
            DEPTH,
            CONNECTIONS,
            CALLS_PER_CONNECTION,
            CALLS,
            INBOUND_BYTES,
            OUTBOUND_BYTES,
            FIRST_FRAME_TIMEOUT,
            STALLED_FRAME_TIMEOUT,
            IDLE_TIMEOUT);

    private RpcSettings() {}

    public static RpcLimits limits(Settings settings) {
        return new RpcLimits(
                settings.get(FRAME_BYTES),
                settings.get(STRING_BYTES),
                (int) settings.withinHeap(CONTAINER_ENTRIES, 512),
                settings.get(DEPTH),
                (int) settings.withinHeap(CONNECTIONS, 32 << 10),
                settings.get(CALLS_PER_CONNECTION),
                settings.get(CALLS),
                Math.max(
                        settings.withinHeap(INBOUND_BYTES, 4),
                        settings.isSet(INBOUND_BYTES) ? 0 : 2L * settings.get(FRAME_BYTES)),
                settings.get(OUTBOUND_BYTES),
                settings.get(FIRST_FRAME_TIMEOUT),
                settings.get(STALLED_FRAME_TIMEOUT),
                settings.get(IDLE_TIMEOUT));
    }
}
