// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.server.service.gateway.Audit;
import io.tagbahn.server.service.gateway.AuditEntry;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Writes denied requests to a separate, rate-limited log. Anyone can cause them, and they must not push operator
 * actions out of the size-limited audit log.
 */
public final class AuditRouter implements Audit {

    public static final int PER_SECOND_MAX = 10;

    private final Audit allowed;
    private final Audit denied;
    private final LongSupplier ticker;
    private long secondNanos;
    private int written;
    private long dropped;

    public AuditRouter(Audit allowed, Audit denied, LongSupplier ticker) {
        this.allowed = allowed;
        this.denied = denied;
        this.ticker = ticker;
        this.secondNanos = ticker.getAsLong();
    }

    @Override
    public void record(AuditEntry entry) {
        if (entry.isDenied()) {
            noteDenied(entry);
        } else {
            allowed.record(entry);
        }
    }

    private synchronized void noteDenied(AuditEntry entry) {
        long nowNanos = ticker.getAsLong();
        if (nowNanos - secondNanos >= TimeUnit.SECONDS.toNanos(1)) {
            secondNanos = nowNanos;
            written = 0;
        }
        if (written == PER_SECOND_MAX) {
            dropped++;
            return;
        }
        written++;
        denied.record(dropped == 0 ? entry : entry.with("leftOutBefore", Long.toString(dropped)));
        dropped = 0;
    }
}
