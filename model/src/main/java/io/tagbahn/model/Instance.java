// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One running copy of a service.
 *
 * @param port the main port, 1 to 65535
 * @param namedPorts additional ports by name, at most 64
 * @param weight relative share of traffic, 0 to 65535. Lookups return an instance of weight 0, but load balancers skip
 *     it
 * @param metadata free-form key-value pairs, at most 65536 UTF-8 bytes in total
 * @param status the status that the instance reports
 * @param check the health check that the registry runs, if any
 * @param namespace the namespace in which a lookup found the instance. An instance that is being registered can leave it
 *     at the default, because the request chooses the namespace
 */
public record Instance(
        InstanceId id,
        ServiceName serviceName,
        Host host,
        int port,
        Map<String, Integer> namedPorts,
        Locality locality,
        int weight,
        Map<String, String> metadata,
        InstanceStatus status,
        Optional<HealthCheck> check,
        Namespace namespace) {

    public static final int WEIGHT_DEFAULT = 100;
    public static final int WEIGHT_MAX = 65535;
    public static final int NAMED_PORTS_MAX = 64;
    public static final int PORT_NAME_BYTES_MAX = 255;
    public static final int METADATA_BYTES_MAX = 65536;

    /** @throws InvalidArgument if a field is out of range */
    public Instance {
        checkPort("port", port);
        if (weight < 0 || weight > WEIGHT_MAX) {
            throw new InvalidArgument("weight", "must be between 0 and " + WEIGHT_MAX + ", got " + weight);
        }
        if (namedPorts.size() > NAMED_PORTS_MAX) {
            throw new InvalidArgument(
                    "namedPorts", "must have at most " + NAMED_PORTS_MAX + " entries, got " + namedPorts.size());
        }
        namedPorts.forEach((name, value) -> {
            Text.checked("namedPorts", name, PORT_NAME_BYTES_MAX);
            checkPort("namedPorts[" + name + "]", value);
        });
        checkMetadata(metadata);
        if (check.isPresent()
                && !check.get().portName().isEmpty()
                && !namedPorts.containsKey(check.get().portName())) {
            throw new InvalidArgument(
                    "check.portName",
                    "must be one of the instance's named ports, got '"
                            + check.get().portName() + "'");
        }
        namedPorts = Map.copyOf(namedPorts);
        metadata = Map.copyOf(metadata);
    }

    /** Creates an instance that names no namespace. */
    public Instance(
            InstanceId id,
            ServiceName serviceName,
            Host host,
            int port,
            Map<String, Integer> namedPorts,
            Locality locality,
            int weight,
            Map<String, String> metadata,
            InstanceStatus status,
            Optional<HealthCheck> check) {
        this(id, serviceName, host, port, namedPorts, locality, weight, metadata, status, check, Namespace.DEFAULT);
    }

    /** Creates an instance without a health check. */
    public Instance(
            InstanceId id,
            ServiceName serviceName,
            Host host,
            int port,
            Map<String, Integer> namedPorts,
            Locality locality,
            int weight,
            Map<String, String> metadata,
            InstanceStatus status) {
        this(id, serviceName, host, port, namedPorts, locality, weight, metadata, status, Optional.empty());
    }

    /** Returns an instance with the default id and weight, status UP, and no other attributes. */
    public static Instance of(ServiceName serviceName, HostPort address) {
        return new Instance(
                InstanceId.of(serviceName, address.host(), address.port()),
                serviceName,
                address.host(),
                address.port(),
                Map.of(),
                Locality.UNKNOWN,
                WEIGHT_DEFAULT,
                Map.of(),
                InstanceStatus.UP);
    }

    public HostPort address() {
        return new HostPort(host, port);
    }

    /** Returns true if the status is {@code UP} and the weight is above 0. In the registry's results, both include overrides and health checks. */
    public boolean canTakeCalls() {
        return status == InstanceStatus.UP && weight > 0;
    }

    public Instance withId(InstanceId newId) {
        return new Instance(
                newId, serviceName, host, port, namedPorts, locality, weight, metadata, status, check, namespace);
    }

    public Instance withNamedPorts(Map<String, Integer> newPorts) {
        return new Instance(
                id, serviceName, host, port, newPorts, locality, weight, metadata, status, check, namespace);
    }

    public Instance withLocality(Locality newLocality) {
        return new Instance(
                id, serviceName, host, port, namedPorts, newLocality, weight, metadata, status, check, namespace);
    }

    public Instance withWeight(int newWeight) {
        return new Instance(
                id, serviceName, host, port, namedPorts, locality, newWeight, metadata, status, check, namespace);
    }

    public Instance withMetadata(Map<String, String> newMetadata) {
        return new Instance(
                id, serviceName, host, port, namedPorts, locality, weight, newMetadata, status, check, namespace);
    }

    public Instance withStatus(InstanceStatus newStatus) {
        return newStatus == status
                ? this
                : new Instance(
                        id,
                        serviceName,
                        host,
                        port,
                        namedPorts,
                        locality,
                        weight,
                        metadata,
                        newStatus,
                        check,
                        namespace);
    }

    /** Returns a copy with the given health check. */
    public Instance withCheck(HealthCheck newCheck) {
        return new Instance(
                id,
                serviceName,
                host,
                port,
                namedPorts,
                locality,
                weight,
                metadata,
                status,
                Optional.of(newCheck),
                namespace);
    }

    public Instance withNamespace(Namespace newNamespace) {
        return new Instance(
                id, serviceName, host, port, namedPorts, locality, weight, metadata, status, check, newNamespace);
    }

    /** Returns the port that the health check targets. */
    public int checkedPort() {
        return check.map(HealthCheck::portName)
                .filter(name -> !name.isEmpty())
                .map(namedPorts::get)
                .orElse(port);
    }

    /**
     * Returns whether both instances have the same check at the same address, so that one's result applies to the
     * other.
     */
    public boolean isCheckedAs(Instance other) {
        boolean sameCheck =
                check.equals(other.check) || check.map(HealthCheck::text).equals(other.check.map(HealthCheck::text));
        return sameCheck && host.equals(other.host) && checkedPort() == other.checkedPort();
    }

    private static void checkPort(String field, int port) {
        if (port < 1 || port > 65535) {
            throw new InvalidArgument(field, "must be between 1 and 65535, got " + port);
        }
    }

    private static void checkMetadata(Map<String, String> metadata) {
        if (metadata.isEmpty()) {
            return;
        }
        long bytes = 0;
        for (Map.Entry<String, String> entry : new TreeMap<>(metadata).entrySet()) {
            int key = Text.utf8Bytes(entry.getKey());
            int value = Text.utf8Bytes(entry.getValue());
            if (key < 0 || value < 0) {
                throw new InvalidArgument("metadata", "contains a lone surrogate, which is not valid Unicode");
            }
            if (key == 0) {
                throw new InvalidArgument("metadata", "contains an empty key");
            }
            bytes += key + value;
        }
        if (bytes > METADATA_BYTES_MAX) {
            throw new InvalidArgument(
                    "metadata", "must have at most " + METADATA_BYTES_MAX + " bytes of UTF-8 in total, got " + bytes);
        }
    }
}
