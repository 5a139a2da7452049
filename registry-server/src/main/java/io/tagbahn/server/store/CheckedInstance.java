// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import io.tagbahn.server.protocol.HealthVerdict;

/** An instance that is to be checked, whose record is held, and what its checks have come to. */
public record CheckedInstance(Instance instance, HealthVerdict verdict) {}
