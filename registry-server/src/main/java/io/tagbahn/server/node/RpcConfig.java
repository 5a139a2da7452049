// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.PollPause;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.server.node.config.Setting;
import io.tagbahn.server.node.config.Settings;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * How a node speaks Thrift.
 *
 * @param threads event loops; 0 takes one for each processor, {@value #LOOPS_MAX} at most
 * @param heartbeatPause of the loops before they poll, while nothing comes but dense heartbeats
 */
public record RpcConfig(int threads, RpcLimits limits, Duration heartbeatPause) {

    /** Heartbeats, as clients send them and as nodes pass them on; and what nodes ask each other all the time by themselves. */
    private static final Set<String> PATIENT =
            Set.of("heartbeat", "renew", "leases", "tokens", "ontologies", "draw", "exchange");

    private static final Duration DAY = Duration.ofDays(1);

    public static final List<Setting> SETTINGS = List.of(
            Setting.count("rpc.threads", 0, 0, 1024, "Event loops; 0 takes one for each processor, 16 at most."),
            Setting.bytes(
                    "rpc.frame-bytes",
                    "16384000",
                    65_536,
                    RpcLimits.FRAME_BYTES_MAX,
                    "Bytes of one message, in or"
                            + " out. A longer one that comes in closes the connection, pages end early, other answers are"
                            + " refused."),
            Setting.bytes(
                    "rpc.string-bytes",
                    "16384000",
                    16_384,
                    RpcLimits.FRAME_BYTES_MAX,
                    "Bytes of one text that comes" + " in."),
            Setting.count(
                    "rpc.container-entries",
                    1_000_000,
                    1_000,
                    100_000_000,
                    "Entries of all lists and maps in one" + " message that comes in."),
            Setting.count("rpc.depth", 32, 8, 512, "Structs and containers inside each other in one message."),
            Setting.count(
                    "rpc.connections",
                    10_000,
                    1,
                    1_000_000,
                    "Connections open at once; more are closed as they come. Fewer where the process may open too few files:"
                            + " a quarter of those it may is kept for other nodes."),
            Setting.count(
                    "rpc.calls-per-connection",
                    1_024,
                    1,
                    1_000_000,
                    "Calls begun and not answered on one" + " connection; at it, the connection is not read."),
            Setting.count("rpc.calls", 65_536, 1, 10_000_000, "The same over all connections."),
            Setting.bytes(
                    "rpc.inbound-bytes",
                    "256MiB",
                    65_536,
                    1L << 40,
                    "Memory for messages that are not yet whole,"
                            + " over all connections; a connection that would pass it is closed."),
            Setting.bytes(
                    "rpc.outbound-bytes",
                    "1MiB",
                    1_024,
                    1 << 30,
                    "Answers that one connection has not taken yet;" + " above it, the connection is not read."),
            Setting.duration(
                    "rpc.first-frame-timeout",
                    "10s",
                    Duration.ofMillis(10),
                    DAY,
                    "How long a new connection may" + " take until its first message is whole."),
            Setting.duration(
                    "rpc.stalled-frame-timeout",
                    "30s",
                    Duration.ofMillis(10),
                    DAY,
                    "How long a message on its" + " way, or a reader of answers, may make no headway."),
            Setting.duration(
                    "rpc.idle-timeout",
                    "10m",
                    Duration.ofMillis(10),
                    DAY,
                    "How long a connection with no call in" + " flight is kept."),
            Setting.duration(
                    "rpc.heartbeat-pause",
                    "5ms",
                    Duration.ZERO,
                    Duration.ofMillis(20),
                    "How long sockets are left unread, to read many calls at once, while a node of a cluster gets"
                            + " more than 500 heartbeats a second and has had no other call or new connection for 50 ms. The first other call"
                            + " may wait as long; 0: never."));

    private static final int LOOPS_MAX = 16;

    /** Event loops on a machine of this size. */
    int loops(int processors) {
        return threads == 0 ? Math.min(LOOPS_MAX, processors) : threads;
    }

    /** @param gathersHeartbeats whether heartbeats wait for each other at present, and so are in no hurry */
    EventLoops startLoops(LongSupplier ticker, BooleanSupplier gathersHeartbeats) {
        return EventLoops.start(
                "rpc",
                loops(Runtime.getRuntime().availableProcessors()),
                ticker,
                new PollPause(heartbeatPause, PATIENT, gathersHeartbeats, ticker.getAsLong()));
    }

    static RpcConfig of(Settings settings) {
        return new RpcConfig(
                settings.count("rpc.threads"),
                new RpcLimits(
                        settings.count("rpc.frame-bytes"),
                        settings.count("rpc.string-bytes"),
                        settings.count("rpc.container-entries"),
                        settings.count("rpc.depth"),
                        settings.count("rpc.connections"),
                        settings.count("rpc.calls-per-connection"),
                        settings.count("rpc.calls"),
                        settings.number("rpc.inbound-bytes"),
                        settings.count("rpc.outbound-bytes"),
                        settings.duration("rpc.first-frame-timeout"),
                        settings.duration("rpc.stalled-frame-timeout"),
                        settings.duration("rpc.idle-timeout")),
                settings.duration("rpc.heartbeat-pause"));
    }
}
