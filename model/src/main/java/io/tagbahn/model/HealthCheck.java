// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Duration;

/**
 * An active health check that the registry runs in addition to the instance's heartbeats.
 *
 * <p>The check always targets the instance's own host; only the port can be chosen.
 *
 * @param portName one of the instance's named ports, or empty for its main port
 * @param tls whether to connect with TLS. The certificate is not verified, because the check sends no secrets and tests
 *     only liveness
 * @param interval time between the starts of two checks, 500 ms to one hour
 * @param timeout time after which a check fails, 10 ms to 60 s and at most the interval
 * @param up consecutive successes that make a failing instance healthy again, 1 to 100
 * @param down consecutive failures that make an instance unhealthy, 1 to 100
 * @param hiddenUntilPass whether lookups omit a new instance until its check has passed once
 */
public record HealthCheck(
        HealthProbe probe,
        String portName,
        boolean tls,
        Duration interval,
        Duration timeout,
        int up,
        int down,
        boolean hiddenUntilPass) {

    public static final Duration INTERVAL_MIN = Duration.ofMillis(500);
    public static final Duration INTERVAL_MAX = Duration.ofHours(1);
    public static final Duration INTERVAL_DEFAULT = Duration.ofSeconds(10);
    public static final Duration TIMEOUT_MIN = Duration.ofMillis(10);
    public static final Duration TIMEOUT_MAX = Duration.ofMinutes(1);
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(2);
    public static final int TIMES_MAX = 100;
    public static final int UP_DEFAULT = 2;
    public static final int DOWN_DEFAULT = 3;

    /** @throws InvalidArgument if a field is out of range */
    public HealthCheck {
        if (!portName.isEmpty()) {
            Text.checked("portName", portName, Instance.PORT_NAME_BYTES_MAX);
        }
        interval = checked("intervalMillis", interval, INTERVAL_MIN, INTERVAL_MAX);
        Duration most = interval.compareTo(TIMEOUT_MAX) < 0 ? interval : TIMEOUT_MAX;
        timeout = checked("timeoutMillis", timeout, TIMEOUT_MIN, most);
        checkTimes("up", up);
        checkTimes("down", down);
    }

    /** Creates a check that lets lookups return a new instance at once. */
    public HealthCheck(
            HealthProbe probe, String portName, boolean tls, Duration interval, Duration timeout, int up, int down) {
        this(probe, portName, tls, interval, timeout, up, down, false);
    }

    /** Returns a check of the main port with the defaults: every 10 s, a 2 s timeout, 2 successes, 3 failures. */
    public static HealthCheck of(HealthProbe probe) {
        return new HealthCheck(probe, "", false, INTERVAL_DEFAULT, TIMEOUT_DEFAULT, UP_DEFAULT, DOWN_DEFAULT);
    }

    /** Returns a copy that checks the given named port. */
    public HealthCheck withPortName(String newPortName) {
        return new HealthCheck(probe, newPortName, tls, interval, timeout, up, down, hiddenUntilPass);
    }

    /** Returns a copy that connects with TLS. */
    public HealthCheck withTls() {
        return new HealthCheck(probe, portName, true, interval, timeout, up, down, hiddenUntilPass);
    }

    /** Returns a copy with the given interval. A longer timeout is shortened to the interval. */
    public HealthCheck every(Duration newInterval) {
        Duration newTimeout = timeout.compareTo(newInterval) > 0 ? newInterval : timeout;
        return new HealthCheck(probe, portName, tls, newInterval, newTimeout, up, down, hiddenUntilPass);
    }

    public HealthCheck withTimeout(Duration newTimeout) {
        return new HealthCheck(probe, portName, tls, interval, newTimeout, up, down, hiddenUntilPass);
    }

    /** Returns a copy with the given success and failure thresholds. */
    public HealthCheck withTimes(int newUp, int newDown) {
        return new HealthCheck(probe, portName, tls, interval, timeout, newUp, newDown, hiddenUntilPass);
    }

    /** Returns a copy that keeps a new instance out of lookups until the check has passed once. */
    public HealthCheck withHiddenUntilPass() {
        return new HealthCheck(probe, portName, tls, interval, timeout, up, down, true);
    }

    /**
     * Returns a canonical text that is identical on every node. It omits {@code hiddenUntilPass}, which affects only
     * the start of a registration and is unknown to older nodes.
     */
    public String text() {
        return probe.text() + (tls ? " tls" : "") + " port=" + portName + " interval=" + interval.toMillis()
                + " timeout=" + timeout.toMillis() + " up=" + up + " down=" + down;
    }

    private static Duration checked(String field, Duration time, Duration least, Duration most) {
        if (time.compareTo(least) < 0 || time.compareTo(most) > 0) {
            throw new InvalidArgument(
                    field, "must be between " + least.toMillis() + " and " + most.toMillis() + ", got " + text(time));
        }
        return Duration.ofMillis(time.toMillis()); // the wire format has millisecond precision
    }

    private static String text(Duration time) {
        return time.toSeconds() > Integer.MAX_VALUE ? time.toString() : Long.toString(time.toMillis());
    }

    private static void checkTimes(String field, int times) {
        if (times < 1 || times > TIMES_MAX) {
            throw new InvalidArgument(field, "must be between 1 and " + TIMES_MAX + ", got " + times);
        }
    }
}
