// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.gossip.ReleaseCheck;
import io.tagbahn.server.protocol.ProtocolVersion;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rejects nodes with another {@linkplain ProtocolVersion protocol version} or a {@linkplain ReleaseCheck distant release}, and logs that at most once a minute. */
final class VersionCheck {

    private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private static final Logger log = LoggerFactory.getLogger(VersionCheck.class);

    private final LongSupplier ticker;
    private final AtomicLong loggedAtNanos;

    VersionCheck(LongSupplier ticker) {
        this.ticker = ticker;
        this.loggedAtNanos = new AtomicLong(ticker.getAsLong() - LOG_INTERVAL_NANOS);
    }

    /** @throws Unauthorized if the version differs from this node's */
    void check(int version, SocketAddress from) {
        if (version == ProtocolVersion.CURRENT) {
            return;
        }
        if (isDueToLog()) {
            log.warn(
                    "rejected the node at {}: it uses cluster protocol version {}, and this node uses version {}",
                    from,
                    version,
                    ProtocolVersion.CURRENT);
        }
        throw mismatch(version);
    }

    /** @throws Unauthorized if the sender of this membership message is more than one release away */
    void checkRelease(byte[] message, SocketAddress from) {
        ReleaseCheck.refusal(message).ifPresent(refusal -> {
            if (isDueToLog()) {
                log.warn("rejected the node at {}: {}", from, refusal.getMessage());
            }
            throw refusal;
        });
    }

    private boolean isDueToLog() {
        long nowNanos = ticker.getAsLong();
        long loggedNanos = loggedAtNanos.get();
        return nowNanos - loggedNanos >= LOG_INTERVAL_NANOS && loggedAtNanos.compareAndSet(loggedNanos, nowNanos);
    }

    static Unauthorized mismatch(int version) {
        return new Unauthorized(
                "this cluster uses protocol version " + ProtocolVersion.CURRENT + " and the caller uses version "
                        + version + "; they cannot share a cluster, so a rolling upgrade between them is not possible");
    }
}
