// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** Tells a caller what to do after its request was shed. */
public enum Signal {
    /** This node is busy: retry on another node. */
    TRY_ELSEWHERE,
    /** The registry is busy: retry after the delay that accompanies the signal. */
    RETRY_AFTER,
    /** Retrying will not help. */
    STOP
}
