// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import java.util.Optional;

/** What the reader of a listing may see. */
public interface RegistrationFilter {
    /** Returns true if some registrations may be hidden. */
    boolean isLimited();

    /** Returns a registration without its hidden parts, or empty if all of it is hidden. */
    Optional<RegistrationView> visible(RegistrationView registration);
}
