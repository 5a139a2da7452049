// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** No live instance has the requested name or any of the requested tags. */
public final class NoPeersAvailable extends RegistryException {

    private final String serviceName;

    public NoPeersAvailable(String message, String serviceName) {
        super(message);
        this.serviceName = serviceName;
    }

    /** Returns the requested name, or the first of the requested tags. */
    public String serviceName() {
        return serviceName;
    }
}
