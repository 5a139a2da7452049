// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistrationState;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.RegistryException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;

/**
 * The result of a health check, independent of Spring Boot's health API, which moved in Boot 4.
 *
 * @param status {@code UP}, {@code UNKNOWN} or {@code DOWN}
 */
record RegistryHealth(String status, Map<String, String> details) {

    static RegistryHealth check(RegistryClient registry, ObjectProvider<TagbahnServiceRegistry> registrations) {
        Map<String, String> details = new LinkedHashMap<>();
        String status = "UP";
        try {
            details.put("node", registry.status().id());
        } catch (RegistryException e) {
            status = "UNKNOWN";
            details.put("registry", String.valueOf(e.getMessage()));
        }
        TagbahnServiceRegistry own = registrations.getIfAvailable();
        for (Registration registration : own == null ? List.<Registration>of() : own.kept()) {
            RegistrationState state = registration.state();
            details.put(registration.id().toString(), state.name());
            if (state == RegistrationState.SUPERSEDED || state == RegistrationState.REFUSED) {
                status = "DOWN";
            }
        }
        return new RegistryHealth(status, details);
    }
}
