// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** The registry has a newer registration or deregistration of the instance. Nothing was changed. */
public final class StaleGeneration extends RegistryException {

    private final long current;

    public StaleGeneration(String message, long current) {
        super(message);
        this.current = current;
    }

    /** Returns the newest generation that the registry knows. */
    public long current() {
        return current;
    }
}
