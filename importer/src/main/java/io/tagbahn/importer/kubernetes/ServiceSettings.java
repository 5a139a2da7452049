// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What an import needs of a Service.
 *
 * @param created the creation time, in a form that sorts by time
 * @param mapping empty if the Service is not imported
 * @param unclear the annotations that may have been mistyped. The mapping has their defaults
 * @param isValid false if the Service can be imported only with the settings of an earlier copy
 * @param problem what is wrong with the Service
 */
record ServiceSettings(
        String namespace,
        String name,
        String created,
        Optional<Mapping> mapping,
        Set<String> unclear,
        boolean isValid,
        Optional<String> problem) {

    private static final String PREFIX = "tagbahn.io/";
    private static final String TAGS = PREFIX + "tags";
    private static final String PORT = PREFIX + "port";
    private static final String IGNORE = PREFIX + "ignore";
    private static final String METADATA = PREFIX + "metadata";

    private static final Set<String> SETTINGS = Set.of(TAGS, PORT, METADATA);

    /** The registry and the importer give these metadata keys a meaning. */
    private static final List<String> RESERVED = List.of("tagbahn.", "kubernetes.", "consul.", "eureka.");

    /** Checks metadata against the limits of an instance. */
    private static final Instance ANY_INSTANCE = Instance.of(new ServiceName("any"), HostPort.parse("localhost:1"));

    /**
     * @param mainPort the name of the main port, which is empty for an unnamed one
     * @param families the address types to use, best first
     * @param protocols the {@code appProtocol} of the ports that have one, by name
     */
    record Mapping(
            List<Tag> tags,
            String mainPort,
            List<String> families,
            Map<String, String> protocols,
            Map<String, String> metadata) {}

    static ServiceSettings of(Service service) {
        ObjectMeta metadata = service.getMetadata();
        Map<String, String> annotations = Objects.requireNonNullElse(metadata.getAnnotations(), Map.of());
        ServiceSpec spec = Objects.requireNonNullElseGet(service.getSpec(), ServiceSpec::new);
        Optional<Mapping> mapping;
        Set<String> unclear = new HashSet<>();
        boolean isValid = true;
        Optional<String> problem;
        try {
            mapping = mapping(spec, annotations);
            problem = annotations.keySet().stream()
                    .filter(key -> key.startsWith(PREFIX) && !SETTINGS.contains(key) && !key.equals(IGNORE))
                    .min(Comparator.naturalOrder())
                    .map(key -> "the annotation " + key + " has no effect; use " + TAGS + ", " + PORT + ", " + METADATA
                            + " or " + IGNORE);
            if (problem.isPresent()) {
                SETTINGS.stream().filter(key -> !annotations.containsKey(key)).forEach(unclear::add);
            }
        } catch (InvalidArgument e) {
            mapping = spec.getPorts() == null || spec.getPorts().isEmpty() ? Optional.empty() : mapping(spec, Map.of());
            unclear.addAll(SETTINGS);
            isValid = false;
            problem = Optional.of(String.valueOf(e.getMessage()));
        }
        return new ServiceSettings(
                metadata.getNamespace(),
                metadata.getName(),
                Objects.requireNonNullElse(metadata.getCreationTimestamp(), ""),
                mapping,
                Set.copyOf(unclear),
                isValid,
                problem);
    }

    /** Returns true if the Service would be imported with some settings of an earlier copy. */
    boolean isUnclear() {
        return mapping.isPresent() && !unclear.isEmpty();
    }

    /** Returns the settings with those of an earlier copy in place of the unclear ones. */
    ServiceSettings completedBy(List<Tag> tags, String mainPort, Map<String, String> metadata) {
        Mapping own = mapping.orElseThrow();
        Map<String, String> annotated = new HashMap<>(metadata);
        annotated.keySet().removeIf(ServiceSettings::isReserved);
        Mapping completed = new Mapping(
                unclear.contains(TAGS) ? tags : own.tags(),
                unclear.contains(PORT) ? mainPort : own.mainPort(),
                own.families(),
                own.protocols(),
                unclear.contains(METADATA) ? annotated : own.metadata());
        return new ServiceSettings(
                namespace,
                name,
                created,
                Optional.of(completed),
                Set.of(),
                true,
                problem.map(text -> text + " (keeping the last good settings)"));
    }

    private static boolean isReserved(String key) {
        return RESERVED.stream().anyMatch(key::startsWith);
    }

    private static Optional<Mapping> mapping(ServiceSpec spec, Map<String, String> annotations) {
        String ignore = annotations.getOrDefault(IGNORE, "false").strip();
        if (!ignore.equals("true") && !ignore.equals("false")) {
            throw new InvalidArgument(IGNORE, "must be \"true\" or \"false\", got '" + ignore + "'");
        }
        if (ignore.equals("true") || "ExternalName".equals(spec.getType())) {
            return Optional.empty();
        }
        List<String> ports = Objects.requireNonNullElse(spec.getPorts(), List.<ServicePort>of()).stream()
                .map(port -> Objects.requireNonNullElse(port.getName(), ""))
                .toList();
        if (ports.isEmpty()) {
            throw new InvalidArgument("spec.ports", "is empty; add a port, or the annotation " + IGNORE + ": \"true\"");
        }
        String mainPort = annotations.getOrDefault(PORT, ports.get(0)).strip();
        if (!ports.contains(mainPort)) {
            throw new InvalidArgument(
                    PORT, "must be the name of one of the ports " + ports + ", got '" + mainPort + "'");
        }
        List<String> tags = Stream.of(annotations.getOrDefault(TAGS, "").split(","))
                .map(String::strip)
                .filter(tag -> !tag.isEmpty())
                .toList();
        List<String> families = new ArrayList<>(Objects.requireNonNullElse(spec.getIpFamilies(), List.of()));
        families.addAll(List.of("IPv4", "IPv6", "FQDN"));
        Map<String, String> protocols = new HashMap<>();
        spec.getPorts().stream()
                .filter(port -> port.getAppProtocol() != null)
                .forEach(port -> protocols.put(Objects.requireNonNullElse(port.getName(), ""), port.getAppProtocol()));
        return Optional.of(new Mapping(
                Tag.parseAll(TAGS, tags),
                mainPort,
                families,
                protocols,
                metadata(annotations.getOrDefault(METADATA, ""))));
    }

    private static Map<String, String> metadata(String annotation) {
        Map<String, String> metadata = new HashMap<>();
        for (String pair : annotation.split("[,\n]", -1)) {
            if (pair.isBlank()) {
                continue;
            }
            String[] parts = pair.split("=", 2);
            String key = parts[0].strip();
            if (parts.length < 2 || key.isEmpty()) {
                throw new InvalidArgument(
                        METADATA, "must be KEY=VALUE pairs, separated by commas, got '" + pair.strip() + "'");
            }
            if (isReserved(key)) {
                throw new InvalidArgument(METADATA, "the key '" + key + "' is reserved; choose another");
            }
            metadata.put(key, parts[1].strip());
        }
        try {
            return ANY_INSTANCE.withMetadata(metadata).metadata();
        } catch (InvalidArgument e) {
            throw e.at(METADATA);
        }
    }
}
