// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;

/**
 * Applies changed properties to the running registration, for example after {@code /actuator/refresh}. It warns about
 * the changed {@code tagbahn.*} properties that need a restart, because Spring reports those as refreshed too.
 */
final class RegistrationRefresh implements ApplicationListener<EnvironmentChangeEvent> {

    private static final Logger log = LoggerFactory.getLogger(RegistrationRefresh.class);

    private static final ConfigurationPropertyName TAGBAHN = ConfigurationPropertyName.of("tagbahn");
    private static final ConfigurationPropertyName REGISTRATION = TAGBAHN.append("registration");
    private static final List<ConfigurationPropertyName> REFRESHABLE = Stream.of(
                    "weight", "metadata", "tags", "description", "provider", "named-ports", "drain")
            .map(REGISTRATION::append)
            .toList();

    private final Environment environment;
    private final ObjectProvider<TagbahnAutoRegistration> registration;

    RegistrationRefresh(Environment environment, ObjectProvider<TagbahnAutoRegistration> registration) {
        this.environment = environment;
        this.registration = registration;
    }

    @Override
    public void onApplicationEvent(EnvironmentChangeEvent event) {
        List<String> ignored = event.getKeys().stream()
                .filter(RegistrationRefresh::needsRestart)
                .sorted()
                .toList();
        if (!ignored.isEmpty()) {
            log.warn("restart the application to apply the change of {}", String.join(", ", ignored));
        }
        // A change of any key can reach the registration through a placeholder, and a changed file changes no key.
        registration.ifAvailable(automatic -> automatic.refresh(
                Binder.get(environment).bindOrCreate(REGISTRATION.toString(), TagbahnProperties.Registered.class)));
    }

    private static boolean needsRestart(String key) {
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
        return TAGBAHN.isAncestorOf(name)
                && REFRESHABLE.stream().noneMatch(each -> each.equals(name) || each.isAncestorOf(name));
    }
}
