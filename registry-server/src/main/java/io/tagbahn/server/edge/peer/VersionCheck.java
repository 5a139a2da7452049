// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.protocol.ProtocolVersion;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses nodes of another {@linkplain ProtocolVersion version}, and says so in the log once a minute at most. */
final class VersionCheck {

    private static final long SAID_EVERY_NANOS = Duration.ofMinutes(1).toNanos();

    private static final Logger log = LoggerFactory.getLogger(VersionCheck.class);

    private final LongSupplier ticker;
    private final AtomicLong saidAtNanos;

    VersionCheck(LongSupplier ticker) {
        this.ticker = ticker;
        this.saidAtNanos = new AtomicLong(ticker.getAsLong() - SAID_EVERY_NANOS);
    }

    /** @throws Unauthorized where the version isn't this node's */
    void check(int version, SocketAddress from) {
        if (version == ProtocolVersion.PRESENT) {
            return;
        }
        long nowNanos = ticker.getAsLong();
        long saidNanos = saidAtNanos.get();
        if (nowNanos - saidNanos >= SAID_EVERY_NANOS && saidAtNanos.compareAndSet(saidNanos, nowNanos)) {
            log.warn(
                    "refused a node at {}: it speaks version {} of the protocol between nodes, and this one version {}",
                    from,
                    version,
                    ProtocolVersion.PRESENT);
        }
        throw refusal(version);
    }

    static Unauthorized refusal(int version) {
        return new Unauthorized("nodes of this cluster speak version " + ProtocolVersion.PRESENT
                + " of the protocol between nodes, and the caller version " + version
                + ": they can't be in one cluster, and can't be upgraded one after the other");
    }
}
