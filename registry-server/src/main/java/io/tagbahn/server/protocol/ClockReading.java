// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/**
 * The clocks of a node, in milliseconds since the epoch.
 *
 * @param wallMillis its system clock
 * @param hybridMillis its hybrid logical clock, which orders writes
 */
public record ClockReading(long wallMillis, long hybridMillis) {}
