// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

import java.util.List;
import java.util.Optional;

/**
 * A page of all registrations, in an order that all nodes share.
 *
 * @param nextCursor absent on the last page; a page may be short, or empty, and not be the last
 * @param degraded true where some may be missing or stale
 */
public record RegistrationsPage(List<RegistrationView> registrations, Optional<String> nextCursor, boolean degraded) {

    public RegistrationsPage {
        registrations = List.copyOf(registrations);
    }
}
