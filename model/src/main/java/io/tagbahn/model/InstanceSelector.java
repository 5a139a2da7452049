// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Optional;

/**
 * Selects registered instances. All conditions must hold.
 *
 * @param status the effective status, which is {@code OUT_OF_SERVICE} while a health check fails
 * @param failingOnly selects only instances that a failing health check keeps out of lookups
 */
public record InstanceSelector(Optional<ServiceName> service, Optional<InstanceStatus> status, boolean failingOnly) {

    public static final InstanceSelector ALL = new InstanceSelector(Optional.empty(), Optional.empty(), false);

    /** Selects all instances of a service, whatever their status. */
    public static InstanceSelector of(ServiceName service) {
        return new InstanceSelector(Optional.of(service), Optional.empty(), false);
    }
}
