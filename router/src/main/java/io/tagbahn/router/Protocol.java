// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import io.tagbahn.model.Instance;
import java.util.function.Predicate;

/**
 * A protocol that the router relays. Keep one constant for each, because it is part of the key of cached targets.
 *
 * @param name the label in metrics and logs
 * @param speaks selects the instances that can be called with the protocol
 */
public record Protocol(String name, Predicate<Instance> speaks) {}
