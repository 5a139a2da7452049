// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import java.util.List;
import java.util.Optional;

/**
 * A page of registrations, in an order that is the same on all nodes.
 *
 * @param nextCursor empty on the last page; other pages may be short or even empty
 */
public record RegistrationsPage(
        List<RegistrationView> registrations, Optional<String> nextCursor, DegradedReason degradedReason)
        implements Degradable {

    public RegistrationsPage {
        registrations = List.copyOf(registrations);
    }
}
