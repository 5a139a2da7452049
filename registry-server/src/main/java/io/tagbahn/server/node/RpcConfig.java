// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.PollPause;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.server.node.config.DeprecatedSettings;
import io.tagbahn.server.node.config.RpcSettings;
import io.tagbahn.server.node.config.Settings;
import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Settings of the Thrift server.
 *
 * @param threads event loops; 0 means one per processor, {@value #LOOPS_MAX} at most
 * @param heartbeatPause of the loops before they poll, while nothing comes but dense heartbeats
 */
public record RpcConfig(int threads, RpcLimits limits, Duration heartbeatPause) {

    /** Heartbeats, as clients send them and as nodes pass them on; and what nodes ask each other all the time by themselves. */
    private static final Set<String> PATIENT =
            Set.of("heartbeat", "renew", "leases", "tokens", "ontologies", "draw", "exchange");

    private static final int LOOPS_MAX = 16;

    /** Returns the number of event loops to start. */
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
                settings.get(RpcSettings.THREADS),
                RpcSettings.limits(settings),
                settings.get(DeprecatedSettings.HEARTBEAT_PAUSE));
    }
}
