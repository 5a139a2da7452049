// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import io.tagbahn.server.protocol.HealthVerdict;

/** An instance with a health check whose record is stored on this node, and its current health verdict. */
public record CheckedInstance(Instance instance, HealthVerdict verdict) {}
