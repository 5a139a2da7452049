// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import java.time.Duration;

/**
 * How often a client pings a server, and how long it waits for the response. Thread-safe.
 *
 * <p>A frozen server stops responding suddenly, while a busy one responds ever more slowly. Like TCP's retransmission
 * timeout, the pace therefore follows the latest round trips: it slows down at once, and recovers gradually. A server
 * with many connections also asks for a slower pace, because the pings alone would keep it busy.
 */
public final class PingPace {

    public static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    public static final Duration INTERVAL_MAX = Duration.ofSeconds(5);

    /** Limits the pings to 2,000 a second, until the interval reaches its maximum. */
    private static final Duration INTERVAL_PER_CONNECTION = Duration.ofNanos(500_000);

    private volatile Duration interval = INTERVAL_MIN;

    /** Returns the interval that a server with this many connections asks for. */
    public static Duration requestedFor(int connections) {
        return withinBounds(Duration.ofNanos(INTERVAL_PER_CONNECTION.toNanos() * connections));
    }

    public Duration interval() {
        return interval;
    }

    /** Returns how long a ping may take. */
    public Duration timeout() {
        return interval.multipliedBy(3).dividedBy(2);
    }

    /** Returns how long the server may be silent because it is busy, which is zero if it has shown no sign of that. */
    public Duration busySilence() {
        return interval.equals(INTERVAL_MIN) ? Duration.ZERO : timeout();
    }

    /**
     * Records a response.
     *
     * @param requested the interval that the server asks for, or zero
     */
    public synchronized void responded(Duration roundTrip, Duration requested) {
        Duration recovered = interval.multipliedBy(3).dividedBy(4);
        interval = withinBounds(longer(recovered, longer(roundTrip.multipliedBy(2), requested)));
    }

    /** Records a ping that failed after this long. A refused connection fails at once, and so changes nothing. */
    public synchronized void failed(Duration waited) {
        interval = withinBounds(longer(interval, waited.multipliedBy(2)));
    }

    /** Returns the allowed interval that is nearest to the wanted one. */
    public static Duration withinBounds(Duration wanted) {
        return wanted.compareTo(INTERVAL_MAX) > 0 ? INTERVAL_MAX : longer(wanted, INTERVAL_MIN);
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
