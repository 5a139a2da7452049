// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.plan;

import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import io.tagbahn.text.yaml.YamlFormat;
import io.tagbahn.text.yaml.YamlValue;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A pipeline of services, and the machines that each run a copy of it. {@link TopologyReader} checks all values.
 *
 * @param entry the service that receives requests from outside
 * @param services by name, in file order
 */
public record Topology(String entry, Map<String, Service> services, List<Machine> nodes) {

    /** The maximum size of a topology file. */
    public static final int BYTES_MAX = 64 * 1024;

    /**
     * One stage of the pipeline.
     *
     * @param replicas containers on each machine or, if shared, in total
     * @param shared whether all machines use one copy, which is not pinned
     * @param http whether callers go through the router; otherwise they connect directly
     */
    record Service(
            String name,
            String image,
            int port,
            int replicas,
            List<String> calls,
            boolean shared,
            boolean http,
            Map<String, String> environment) {

        /** A shared service is usually a database. */
        static boolean isHttpByDefault(boolean shared, boolean isEntry) {
            return isEntry || !shared;
        }

        /** Returns the stack's name for the copy that a machine uses. */
        String nameOn(Machine machine) {
            return shared ? name : name + "-" + machine.label();
        }
    }

    record Machine(String hostname, Optional<String> provider, Optional<String> region, Optional<String> zone) {

        /** Swarm allows 63 characters for the names of the stack, the service and this label together. */
        private static final int LABEL_CHARS_MAX = 20;

        /** Returns the host name as part of a DNS label. A long one ends in a hash instead. */
        String label() {
            String label = hostname.toLowerCase(Locale.ROOT).replaceAll("[._]", "-");
            if (label.length() <= LABEL_CHARS_MAX) {
                return label;
            }
            String hash = HexFormat.of().toHexDigits(label.hashCode());
            return label.substring(0, LABEL_CHARS_MAX - hash.length() - 1) + "-" + hash;
        }

        /** Returns the node, zone and region that are known. Without a zone, the region counts as one zone. */
        Map<String, String> locality() {
            Map<String, String> locality = new LinkedHashMap<>();
            locality.put("node", hostname);
            zone.or(() -> region).ifPresent(name -> locality.put("zone", name));
            region.ifPresent(name -> locality.put("region", name));
            return locality;
        }
    }

    /**
     * Reads a topology file, in YAML or JSON.
     *
     * @param warnings receives the likely mistakes of a valid file
     */
    public static Topology parse(TextFile file, Consumer<String> warnings) throws BadTextFile {
        YamlValue document = YamlValue.parse(file, YamlFormat.TOPOLOGY);
        Topology topology = TopologyReader.read(document);
        document.warnings().forEach(warnings);
        return topology;
    }

    Service service(String name) {
        return Objects.requireNonNull(services.get(name), name);
    }

    /** Returns a topology file that {@link #parse} reads back. */
    public String toYaml() {
        return YamlText.of(toDocument());
    }

    /** Returns the content of the topology file as maps, lists, strings, integers and booleans. Defaults are left out. */
    public Map<String, Object> toDocument() {
        Map<String, Object> byName = new LinkedHashMap<>();
        services.forEach((name, service) -> byName.put(name, document(service)));
        return YamlText.map(
                "entry",
                entry,
                "services",
                byName,
                "nodes",
                nodes.stream().map(Topology::document).toList());
    }

    private Map<String, Object> document(Service service) {
        Map<String, Object> fields = YamlText.map("image", service.image(), "port", service.port());
        if (service.replicas() != 1) {
            fields.put("replicas", service.replicas());
        }
        if (!service.calls().isEmpty()) {
            fields.put("calls", service.calls());
        }
        if (service.shared()) {
            fields.put("shared", true);
        }
        if (service.http()
                != Service.isHttpByDefault(service.shared(), service.name().equals(entry))) {
            fields.put("protocol", service.http() ? "http" : "tcp");
        }
        if (!service.environment().isEmpty()) {
            fields.put("environment", service.environment());
        }
        return fields;
    }

    private static Map<String, Object> document(Machine machine) {
        Map<String, Object> fields = YamlText.map("hostname", machine.hostname());
        machine.provider().ifPresent(name -> fields.put("provider", name));
        machine.region().ifPresent(name -> fields.put("region", name));
        machine.zone().ifPresent(name -> fields.put("zone", name));
        return fields;
    }
}
