// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Locality;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagsWithAxioms;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds this application's registration from its properties. */
final class RegistrationSource {

    private final TagbahnProperties properties;
    private final @Nullable String applicationName;
    private final boolean serverHasTls;
    private final Supplier<String> ownHost;

    /** @param ownHost supplies this machine's address if no host is configured */
    RegistrationSource(
            TagbahnProperties properties,
            @Nullable String applicationName,
            boolean serverHasTls,
            Supplier<String> ownHost) {
        this.properties = properties;
        this.applicationName = applicationName;
        this.serverHasTls = serverHasTls;
        this.ownHost = ownHost;
    }

    /**
     * Returns the registration without its description, or empty if no port is known.
     *
     * @throws io.tagbahn.model.RegistryException if a property is invalid
     */
    Optional<TagbahnRegistration> registration(
            Optional<Integer> serverPort, Optional<Integer> managementPort, boolean accepting) {
        TagbahnProperties.Registered config = properties.registration();
        Optional<Integer> port = Optional.ofNullable(config.port()).or(() -> serverPort);
        return port.map(value -> registration(value, managementPort, accepting));
    }

    private TagbahnRegistration registration(int port, Optional<Integer> managementPort, boolean accepting) {
        TagbahnProperties.Registered config = properties.registration();
        Host host = Host.parse(config.host() == null ? ownHost.get() : config.host());
        Instance instance = Instance.of(serviceName(), new HostPort(host, port))
                .withLocality(locality(properties.locality()))
                .withStatus(accepting ? InstanceStatus.UP : InstanceStatus.DRAINING);
        if (config.instanceId() != null) {
            instance = instance.withId(new InstanceId(config.instanceId()));
        }
        return described(instance, managementPort, config, List.of());
    }

    /** Gives an instance the properties that may change while it runs: its named ports, metadata, weight and tags. */
    TagbahnRegistration described(
            Instance instance,
            Optional<Integer> managementPort,
            TagbahnProperties.Registered config,
            List<Tag> descriptionTags) {
        Map<String, Integer> ports = new HashMap<>();
        managementPort.ifPresent(value -> ports.put("management", value));
        ports.putAll(config.namedPorts());
        Map<String, String> metadata = new HashMap<>();
        boolean secure = Objects.requireNonNullElse(properties.registration().secure(), serverHasTls);
        metadata.put(TagbahnServiceInstance.SECURE, String.valueOf(secure));
        metadata.putAll(config.metadata());
        List<Tag> tags = new ArrayList<>(Tag.parseAll("tagbahn.registration.tags", config.tags()));
        tags.addAll(descriptionTags);
        return new TagbahnRegistration(
                instance.withNamedPorts(ports).withMetadata(metadata).withWeight(config.weight()),
                TagsWithAxioms.derive(tags, descriptionTags));
    }

    private ServiceName serviceName() {
        String name = properties.registration().serviceName();
        if (name == null) {
            name = applicationName;
        }
        if (name == null || name.isBlank()) {
            throw new IllegalStateException("cannot register without a service name; set "
                    + "tagbahn.registration.service-name or spring.application.name");
        }
        return new ServiceName(name);
    }

    static Locality locality(TagbahnProperties.Place place) {
        return new Locality(
                Optional.ofNullable(place.node()),
                Optional.ofNullable(place.zone()),
                Optional.ofNullable(place.region()));
    }
}
