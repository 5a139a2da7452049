// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import io.tagbahn.model.Instance;
import io.tagbahn.server.protocol.HealthVerdict;

/** An action that {@link HealthChecks} asks its driver to perform. */
public sealed interface HealthEffect {

    /** Returns the instance with the port and the check to probe. */
    Instance instance();

    /** Returns the id of the named check, or {@link CheckKey#OWN}. */
    String checkId();

    default CheckKey key() {
        return new CheckKey(instance().id(), checkId());
    }

    /** Probe the instance once and pass the result to {@link HealthChecks#onProbeResult}. */
    record Probe(Instance instance, String checkId, long number) implements HealthEffect {}

    /**
     * Have other homes probe the instance once and pass their results to {@link HealthChecks#onConfirmation}.
     *
     * @param everyone whether to ask all other homes, or only the first one that can probe it
     */
    record Confirm(Instance instance, String checkId, long number, boolean everyone) implements HealthEffect {}

    /** Store and replicate a new verdict, then call {@link HealthChecks#onDeclared}. */
    record Declare(Instance instance, String checkId, boolean failing, String reason) implements HealthEffect {}

    /**
     * Replace the reason of a verdict if it is still current, then call {@link HealthChecks#onExplained}. The instance
     * neither enters nor leaves service.
     */
    record Explain(Instance instance, String checkId, HealthVerdict verdict, String reason) implements HealthEffect {}
}
