// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.census;

import io.tagbahn.model.Loss;
import io.tagbahn.server.listing.RegistrationView;

/**
 * An instance whose lease expired recently.
 *
 * @param registration its last registration, as the caller may see it
 */
public record LostInstance(RegistrationView registration, Loss loss) {

    public String service() {
        return registration.instance().serviceName().value();
    }
}
