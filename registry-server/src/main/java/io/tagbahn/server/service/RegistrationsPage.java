// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

import java.util.List;
import java.util.Optional;

/**
 * A page of registrations, in an order that is the same on all nodes.
 *
 * @param nextCursor empty on the last page; other pages may be short or even empty
 * @param degraded true if registrations may be missing or stale
 */
public record RegistrationsPage(List<RegistrationView> registrations, Optional<String> nextCursor, boolean degraded) {

    public RegistrationsPage {
        registrations = List.copyOf(registrations);
    }
}
