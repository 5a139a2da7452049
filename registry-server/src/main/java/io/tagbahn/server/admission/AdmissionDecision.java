// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.admission;

/** The outcome of admission control for one call. */
public enum AdmissionDecision {
    ADMITTED,
    /** Shed at random because the arrival rate exceeds the node's capacity. */
    SHED,
    /** Queued for so long that serving it would delay calls that are more likely to finish in time. */
    LATE,
    /** The concurrency limit for calls that wait for other nodes was reached. */
    CROWDED,
    /** The caller has exhausted its quota. */
    OVER_QUOTA,
    /** The deadline passed before the call started. */
    EXPIRED
}
