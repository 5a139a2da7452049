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

/** Rejects nodes with another {@linkplain ProtocolVersion protocol version}, and logs that at most once a minute. */
final class VersionCheck {

    private static final long SAID_EVERY_NANOS = Duration.ofMinutes(1).toNanos();

    private static final Logger log = LoggerFactory.getLogger(VersionCheck.class);

    private final LongSupplier ticker;
    private final AtomicLong saidAtNanos;

    VersionCheck(LongSupplier ticker) {
        this.ticker = ticker;
        this.saidAtNanos = new AtomicLong(ticker.getAsLong() - SAID_EVERY_NANOS);
    }

    /** @throws Unauthorized if the version differs from this node's */
    void check(int version, SocketAddress from) {
        if (version == ProtocolVersion.PRESENT) {
            return;
        }
        long nowNanos = ticker.getAsLong();
        long saidNanos = saidAtNanos.get();
        if (nowNanos - saidNanos >= SAID_EVERY_NANOS && saidAtNanos.compareAndSet(saidNanos, nowNanos)) {
            log.warn(
                    "rejected the node at {}: it uses cluster protocol version {}, and this node uses version {}",
                    from,
                    version,
                    ProtocolVersion.PRESENT);
        }
        throw refusal(version);
    }

    static Unauthorized refusal(int version) {
        return new Unauthorized(
                "this cluster uses protocol version " + ProtocolVersion.PRESENT + " and the caller uses version "
                        + version + "; they cannot share a cluster, so a rolling upgrade between them is not possible");
    }
}
