// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.admission;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * This node's share of each caller's quota. Shares are drawn from the callers' accounts according to recent use.
 *
 * <p>While an account is unreachable, the share refills at the cluster-wide rate divided by the number of nodes.
 * Thread-safe.
 */
public final class CallerQuotas {

    /** Maximum tracked callers. The least recently active one is evicted. */
    static final int CALLERS_MAX = 10_000;

    /** An account that has not responded for this long is considered unreachable. */
    static final long LOST_NANOS = 1_000_000_000L;

    /** A share that is idle for this long is dropped, once it has been topped up to the initial advance. */
    static final long IDLE_NANOS = 2_000_000_000L;

    /** Draw 20% more than was used, so that a caller whose rate grows is not throttled between rounds. */
    private static final double AHEAD = 1.2;

    private final QuotaTerms config;
    private final Map<String, Share> shares = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Share> eldest) {
            return size() > CALLERS_MAX;
        }
    };
    private int nodes = 1;

    private static final class Share {
        private double calls;
        private long attempts;
        private long grantedNanos;
        private long usedNanos;
        private long refilledNanos;

        boolean isIdle(long nowNanos) {
            return nowNanos - usedNanos > IDLE_NANOS;
        }
    }

    public CallerQuotas(QuotaTerms config) {
        this.config = config;
    }

    /** Sets the number of nodes that share the rate. */
    public synchronized void nodes(int count) {
        nodes = Math.max(1, count);
    }

    /** Returns the initial credit of a new share, so that a caller's first calls do not wait for its account. */
    private double advance() {
        return Math.max(1, (double) config.callsMax() / nodes / 2);
    }

    /** Takes one call from the caller's share. Returns false if the share is exhausted. */
    public synchronized boolean take(String caller, long nowNanos) {
        Share share = shares.computeIfAbsent(caller, name -> {
            Share first = new Share();
            first.calls = advance();
            first.grantedNanos = nowNanos;
            first.refilledNanos = nowNanos;
            return first;
        });
        if (nowNanos - share.grantedNanos > LOST_NANOS) {
            double perNode = (double) config.perSecond() / nodes;
            double filled = (double) Math.max(0, nowNanos - share.refilledNanos) / 1e9 * perNode;
            share.calls = Math.min(Math.max(1, perNode), share.calls + filled);
        }
        share.refilledNanos = nowNanos;
        share.usedNanos = nowNanos;
        share.attempts++;
        if (share.calls < 1) {
            return false;
        }
        share.calls--;
        return true;
    }

    /** Returns the number of calls to draw for each caller, for at most {@code most} callers. Called once per round. */
    public synchronized Map<String, Long> wanted(int max, long nowNanos) {
        Map<String, Long> wanted = new LinkedHashMap<>();
        double advance = advance();
        // Keep a share that holds less than a new one would. Otherwise its caller would gain by pausing.
        shares.values().removeIf(share -> share.isIdle(nowNanos) && share.calls >= advance);
        for (Map.Entry<String, Share> each : shares.entrySet()) {
            Share share = each.getValue();
            long want = (long) Math.ceil((double) share.attempts * AHEAD - share.calls);
            if (want > 0 && wanted.size() < max) {
                wanted.put(each.getKey(), want);
            } else if (want <= 0 && !share.isIdle(nowNanos)) {
                share.grantedNanos = nowNanos; // nothing to draw, so no response is due
            }
            share.attempts = 0;
        }
        // Top up idle shares last, because no caller is waiting for them.
        shares.forEach((caller, share) -> {
            if (share.isIdle(nowNanos) && wanted.size() < max) {
                wanted.put(caller, (long) Math.ceil(advance - share.calls));
            }
        });
        return wanted;
    }

    /** Credits the calls that an account has granted. */
    public synchronized void drawn(String caller, long calls, long nowNanos) {
        Share share = shares.get(caller);
        if (share != null) {
            share.calls = Math.min((double) config.callsMax(), share.calls + calls);
            share.grantedNanos = nowNanos;
        }
    }
}
