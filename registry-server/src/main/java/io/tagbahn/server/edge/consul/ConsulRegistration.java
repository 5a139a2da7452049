// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.Host;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.server.edge.http.LenientJson;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.NamedCheck;
import io.tagbahn.server.protocol.NamedChecks;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Maps a service in Consul's JSON to a persistent registration. {@link ConsulInstance} is the reverse. The factories do
 * no I/O, and throw {@link InvalidArgument} with the path of the field in the JSON.
 *
 * @param instance has no checks yet; what only Consul has is in the metadata keys {@code consul.*}
 */
public record ConsulRegistration(Instance instance, List<Tag> tags, NamedChecks checks) {

    static final String PREFIX = "consul.";
    static final String ID = PREFIX + "id";
    static final String TAGS = PREFIX + "tags";
    static final String WEIGHTS = PREFIX + "weights";
    static final String NO_PORT = PREFIX + "no-port";
    static final String NODE_ADDRESS = PREFIX + "node-address";
    static final String NODE_META = PREFIX + "node-meta.";

    /** Consul's default weight is 1. Scaling it keeps a service balanced while its instances move between the APIs. */
    static final int WEIGHT_SCALE = Instance.WEIGHT_DEFAULT;

    /** An instance needs a port. A service without one gets that of the discard protocol. */
    private static final int DISCARD_PORT = 9;

    public ConsulRegistration {
        tags = List.copyOf(tags);
    }

    /** Maps the body of {@code agent/service/register}. */
    public static ConsulRegistration ofAgent(LenientJson body, ConsulNode node) {
        ConsulRegistration service = ofService(body, body.get("Name"), node);
        return service.with(CheckDefinition.ofService(body, service.serviceId(), service.instance));
    }

    /** Maps the body of {@code catalog/register}. */
    public static ConsulRegistration ofCatalog(LenientJson body) {
        ConsulNode node =
                new ConsulNode(required(body.get("Node")), host(body.get("Address")), texts(body.get("NodeMeta")));
        LenientJson service = body.get("Service");
        return ofService(service, service.get("Service"), node).with(fixedChecks(CheckDefinition.listedIn(body)));
    }

    /**
     * Maps an element of {@code health/service}. The node is named after its address, so that the service replaces this
     * copy when it registers here itself. The checks keep the status that they have now.
     */
    public static ConsulRegistration ofHealthEntry(LenientJson entry) {
        Host address = host(entry.get("Node").get("Address"));
        ConsulNode node = new ConsulNode(
                ConsulNode.at(address).name(), address, texts(entry.get("Node").get("Meta")));
        List<LenientJson> checks = entry.get("Checks").items().stream()
                .filter(check -> !check.get("ServiceID").text().isEmpty() || !isPassing(check))
                .sorted(Comparator.comparing(ConsulRegistration::isPassing))
                .limit(NamedChecks.CHECKS_MAX)
                .toList();
        LenientJson service = entry.get("Service");
        return ofService(service, service.get("Service"), node).with(fixedChecks(checks));
    }

    private static boolean isPassing(LenientJson check) {
        return check.get("Status").text().equals(CheckStatus.PASSING.text());
    }

    static NamedChecks fixedChecks(List<LenientJson> checks) {
        return new NamedChecks(checks.stream().map(CheckDefinition::fixed).toList());
    }

    private static ConsulRegistration ofService(LenientJson json, LenientJson nameField, ConsulNode node) {
        refuseConnect(json);
        ServiceName name = new ServiceName(required(nameField));
        String id = CheckDefinition.or(json.get("ID").text(), name.value());
        Host host = json.get("Address").text().isEmpty() ? node.address() : host(json.get("Address"));
        int port = number(json.get("Port"), 0);
        // Go's client sends zeros to the catalog if no weights are set.
        int given = number(json.get("Weights").get("Passing"), 1);
        int passing = Math.max(1, given);
        int warning = given == 0 ? 1 : number(json.get("Weights").get("Warning"), 1);
        List<String> tags =
                json.get("Tags").items().stream().map(LenientJson::text).toList();

        Map<String, String> metadata = texts(json.get("Meta"));
        for (String key : metadata.keySet()) {
            if (isReserved(key)) {
                throw new InvalidArgument(json.get("Meta").path(), "the key '" + key + "' is reserved");
            }
        }
        metadata.put(ID, id);
        ConsulTags.original(tags, name).ifPresent(text -> metadata.put(TAGS, text));
        node.meta().forEach((key, value) -> metadata.put(NODE_META + key, value));
        if (port == 0) {
            metadata.put(NO_PORT, "true");
        }
        if (passing != 1 || warning != 1) {
            metadata.put(WEIGHTS, passing + "," + warning);
        }
        if (!host.equals(node.address())) {
            metadata.put(NODE_ADDRESS, node.address().toString());
        }
        Instance instance = new Instance(
                node.instanceId(id),
                name,
                host,
                port == 0 ? DISCARD_PORT : port,
                Map.of(),
                new Locality(Optional.of(node.name()), Optional.empty(), Optional.empty()),
                Math.min(Instance.WEIGHT_MAX, passing * WEIGHT_SCALE),
                metadata,
                InstanceStatus.UP);
        return new ConsulRegistration(instance, ConsulTags.toNative(tags), NamedChecks.NONE);
    }

    static boolean isReserved(String key) {
        return key.startsWith(PREFIX) || NamedChecks.isKey(key);
    }

    private static void refuseConnect(LenientJson json) {
        LenientJson connect = json.get("Connect");
        if (!List.of("", "typical").contains(json.get("Kind").text())
                || connect.get("Native").flag()
                || !connect.get("SidecarService").isAbsent()) {
            throw new InvalidArgument(connect.path(), "Connect, its proxies and its gateways are not supported");
        }
    }

    static String required(LenientJson field) {
        if (field.text().isEmpty()) {
            throw new InvalidArgument(field.path(), "missing");
        }
        return field.text();
    }

    private static Host host(LenientJson field) {
        String text = required(field);
        try {
            return Host.parse(text);
        } catch (InvalidArgument e) {
            throw e.at(field.path());
        }
    }

    private static int number(LenientJson field, int ifAbsent) {
        int number = field.integer(ifAbsent);
        if (number < 0 || number > 65_535) {
            throw new InvalidArgument(field.path(), "must be between 0 and 65535, got " + number);
        }
        return number;
    }

    private static Map<String, String> texts(LenientJson object) {
        Map<String, String> texts = new HashMap<>();
        object.fields().forEach((key, value) -> texts.put(key, value.text()));
        return texts;
    }

    private String serviceId() {
        return instance.metadata().getOrDefault(ID, "");
    }

    ConsulRegistration with(NamedChecks newChecks) {
        return new ConsulRegistration(instance, tags, newChecks);
    }

    /** Returns the earlier checks with the later ones, which replace those with the same id. */
    static NamedChecks merged(List<NamedCheck> earlier, NamedChecks later) {
        Map<String, NamedCheck> byId = new LinkedHashMap<>();
        Stream.concat(earlier.stream(), later.all().stream()).forEach(check -> byId.put(check.id(), check));
        return new NamedChecks(List.copyOf(byId.values()));
    }

    public RegisterRequest request() {
        return RegisterRequest.persistent(checks.declaredBy(instance), tags);
    }
}
