// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.core.env.Environment;

/**
 * This application's {@link Registration} bean. The bean exists before the web server has its port, so each call reads
 * the current state. While the port is unknown, it is 0, and the instance id and the URI cannot be read.
 */
final class OwnRegistration implements Registration {

    private static final int SERVER_PORT_DEFAULT = 8080;

    private final TagbahnAutoRegistration automatic;
    private final RegistrationSource source;
    private final Environment environment;

    OwnRegistration(TagbahnAutoRegistration automatic, RegistrationSource source, Environment environment) {
        this.automatic = automatic;
        this.source = source;
        this.environment = environment;
    }

    private Optional<TagbahnRegistration> withKnownPort() {
        return automatic.registration().or(() -> {
            int configured = environment.getProperty("server.port", Integer.class, SERVER_PORT_DEFAULT);
            return withPort(environment.getProperty("local.server.port", Integer.class, configured));
        });
    }

    private Optional<TagbahnRegistration> withPort(int serverPort) {
        return source.registration(Optional.of(serverPort).filter(port -> port > 0), Optional.empty(), true);
    }

    /** Returns a registration for the properties that do not depend on the port. */
    private TagbahnRegistration withAnyPort() {
        return withKnownPort().or(() -> withPort(SERVER_PORT_DEFAULT)).orElseThrow();
    }

    /** @throws IllegalStateException if the port is not known yet */
    TagbahnRegistration current() {
        return withKnownPort()
                .orElseThrow(() -> new IllegalStateException(
                        "the web server has no port yet; wait for InstanceRegisteredEvent, or set server.port"));
    }

    @Override
    public String getInstanceId() {
        return current().getInstanceId();
    }

    @Override
    public String getServiceId() {
        return withAnyPort().getServiceId();
    }

    @Override
    public String getHost() {
        return withAnyPort().getHost();
    }

    @Override
    public int getPort() {
        return withKnownPort().map(TagbahnRegistration::getPort).orElse(0);
    }

    @Override
    public boolean isSecure() {
        return withAnyPort().isSecure();
    }

    @Override
    public String getScheme() {
        return withAnyPort().getScheme();
    }

    @Override
    public URI getUri() {
        return current().getUri();
    }

    @Override
    public Map<String, String> getMetadata() {
        return withAnyPort().getMetadata();
    }
}
