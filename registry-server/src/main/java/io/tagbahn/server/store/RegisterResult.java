// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.time.Duration;
import java.util.List;

/**
 * The result of a registration.
 *
 * @param lease how long the registration lives without a heartbeat
 * @param removed entries that the instance no longer has; sorted
 */
public record RegisterResult(long generation, Duration lease, List<String> removed) {}
