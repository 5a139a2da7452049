// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import java.time.Duration;

/**
 * The result of a registration.
 *
 * @param lease how long it lasts without a heartbeat
 * @param copiesMade homes that have the record
 * @param copiesWanted homes that should have it
 */
public record WriteResult(long generation, Duration lease, int copiesMade, int copiesWanted) {}
