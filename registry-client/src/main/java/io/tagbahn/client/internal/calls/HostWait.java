// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The hosts for which a call waits while they are at their limit: those that it may call, and that keep responding.
 *
 * @param quarterNanos a quarter of the call's time. No call waits for a host that has been silent for that long
 * @param patienceNanos how long after {@code fromNanos} the call waits for its best hosts although a backup has room, or 0 if it no
 *     longer does
 */
record HostWait(
        Supplier<HostSet> hosts,
        List<TrackedHost> tried,
        Failover failover,
        boolean hasWaited,
        long fromNanos,
        long quarterNanos,
        long patienceNanos) {

    /**
     * @param blockedNanos how much longer the call waits unless a host responds
     * @param room the awaited host that can take the call now
     */
    record State(long blockedNanos, @Nullable TrackedHost room) {}

    boolean isPatient() {
        return patienceNanos > 0;
    }

    /** Returns a key that is equal for calls that wait for the same hosts. */
    Object lane() {
        HostSet now = hosts.get();
        return List.of(now.all().fingerprint(), now.fingerprint(), List.copyOf(tried), isPatient());
    }

    /** Returns whether the call would wait for a matching host of a priority, rather than take a worse one. */
    boolean isPatientWith(HostSet set, int priority, Predicate<TrackedHost> matches, long now) {
        return isPatient() && set.at(priority).anyOwn(matches.and(host -> nanosFor(host, set, now) > 0));
    }

    /**
     * Returns whether the call has waited in vain for one of its best hosts. It then does not take the room that a timeout there has made.
     * A few silent calls may be long polls.
     */
    boolean hasGivenUpOn(TrackedHost host, Bulkhead bulkhead, long now) {
        return hasWaited
                && host.load() >= bulkhead.perHostMax / 2
                && host.silentNanos(now) >= silenceMaxNanos(host)
                && hosts.get().anyOwn(host::equals);
    }

    private long silenceMaxNanos(TrackedHost host) {
        return Math.min(quarterNanos, host.longSilenceNanos().orElse(quarterNanos));
    }

    State check(Bulkhead bulkhead, long now) {
        HostSet set = hosts.get();
        long longest = 0;
        for (int priority = 0; priority <= set.backups().size() && !(isPatient() && longest > 0); priority++) {
            boolean hasShare = !bulkhead.hasUsedItsShare(set, priority);
            HostSet.Tier all = set.at(priority).all();
            for (int i = 0; i < all.size(); i++) {
                TrackedHost host = all.host(i);
                long nanos = nanosFor(host, set, now);
                // A hung host also gains room, as its calls time out or are cancelled.
                boolean mayHang = host.pending() > 0 && host.respondedNanos() - fromNanos < 0;
                if (nanos > 0 && hasShare && bulkhead.hasRoom(host) && !mayHang && !hasGivenUpOn(host, bulkhead, now)) {
                    return new State(0, host);
                }
                longest = Math.max(longest, nanos);
            }
        }
        return new State(longest, null);
    }

    /** Returns how much longer the call would wait for a host that does not respond again. */
    long nanosFor(TrackedHost host, HostSet set, long now) {
        if (host.isFailing()
                || !host.isAvailable(now)
                || !failover.permits(host, set.ranking())
                || failover.refusers().contains(host)
                || (host.isRefusing() && tried.contains(host))) {
            return 0;
        }
        long silentNanos = host.silentNanos(now);
        long waitedNanos = now - fromNanos;
        long spareNanos = 4 * quarterNanos - waitedNanos - 2 * host.usualNanos(); // the attempt needs the rest
        return isPatient()
                ? Math.min(spareNanos, Math.min(patienceNanos - waitedNanos, silenceMaxNanos(host) - silentNanos))
                : Math.min(spareNanos, quarterNanos - silentNanos);
    }
}
