// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.server.node.config.RpcSettings;
import io.tagbahn.server.node.config.Settings;
import java.util.function.LongSupplier;

/**
 * Settings of the Thrift server.
 *
 * @param threads event loops; 0 means one per processor, {@value #LOOPS_MAX} at most
 */
public record RpcConfig(int threads, RpcLimits limits) {

    private static final int LOOPS_MAX = 16;

    /** Returns the number of event loops to start. */
    int loops(int processors) {
        return threads == 0 ? Math.min(LOOPS_MAX, processors) : threads;
    }

    EventLoops startLoops(LongSupplier ticker) {
        return EventLoops.start("rpc", loops(Runtime.getRuntime().availableProcessors()), ticker);
    }

    static RpcConfig of(Settings settings) {
        return new RpcConfig(settings.get(RpcSettings.THREADS), RpcSettings.limits(settings));
    }
}
