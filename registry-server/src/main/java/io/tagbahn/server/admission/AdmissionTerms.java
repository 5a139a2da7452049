// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.admission;

import io.tagbahn.model.Criticality;
import java.time.Duration;

/**
 * Configuration of load shedding.
 *
 * @param delayTarget mean queueing delay above which calls are shed
 * @param delayMax maximum queueing delay of a normal call; sheddable calls get half of it
 * @param criticalDelayMax maximum queueing delay of lease operations and other critical calls
 * @param waitingMax maximum calls that wait for other nodes; applies to reads and writes separately
 */
public record AdmissionTerms(
        AdmissionMode mode, Duration delayTarget, Duration delayMax, Duration criticalDelayMax, int waitingMax) {

    private static final Duration FAST = Duration.ofMillis(20);

    public AdmissionTerms {
        if (delayTarget.isNegative() || delayTarget.isZero()) {
            throw new IllegalArgumentException("delayTarget must be positive, got " + delayTarget);
        }
        if (delayMax.compareTo(delayTarget) < 0 || criticalDelayMax.compareTo(delayMax) < 0) {
            throw new IllegalArgumentException("delays must satisfy delayTarget <= delayMax <= criticalDelayMax, got "
                    + delayTarget + ", " + delayMax + ", " + criticalDelayMax);
        }
        if (waitingMax < 1) {
            throw new IllegalArgumentException("waitingMax must be at least 1, got " + waitingMax);
        }
    }

    /** Returns the mean latency of calls to other nodes that is always acceptable. */
    public Duration fast(Criticality criticality) {
        return criticality == Criticality.CRITICAL ? Duration.ofNanos(delayNanosTolerated(criticality)) : FAST;
    }

    /** Returns the maximum queueing delay of a call. */
    long delayNanosMax(Criticality criticality) {
        return switch (criticality) {
            case SHEDDABLE -> delayMax.toNanos() / 2;
            case NORMAL -> delayMax.toNanos();
            case CRITICAL -> criticalDelayMax.toNanos();
        };
    }

    /** Returns the mean queueing delay that shedding aims for when there are too many calls of this criticality. */
    long delayNanosTarget(Criticality criticality) {
        return switch (criticality) {
            case SHEDDABLE -> delayTarget.toNanos() / 2;
            case NORMAL -> delayTarget.toNanos();
            case CRITICAL -> Math.max(delayTarget.toNanos(), delayNanosTolerated(criticality));
        };
    }

    /** Returns the mean queueing delay up to which no call of this criticality is shed. */
    long delayNanosTolerated(Criticality criticality) {
        return criticality == Criticality.CRITICAL ? criticalDelayMax.toNanos() / 4 : 0;
    }
}
