// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

/**
 * The time of a write, read from the caller's clocks.
 *
 * @param nanos monotonic ticker time, used for leases
 * @param epochMillis wall-clock time, from which {@link HybridClock} derives generations and versions
 */
public record Now(long nanos, long epochMillis) {}
