// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.Host;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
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
 * Maps a service in Consul's JSON to a persistent registration. {@link ConsulInstance} is the reverse. The factories
 * throw {@link InvalidArgument} with the path of the field in the JSON.
 *
 * @param instance has no checks yet; what only Consul has is in the metadata keys {@code consul.*}
 */
public record ConsulRegistration(Instance instance, List<Tag> tags, NamedChecks checks, ConsulNode node) {

    static final String PREFIX = "consul.";
    static final String ID = PREFIX + "id";
    static final String TAGS = PREFIX + "tags";
    static final String WEIGHTS = PREFIX + "weights";
    static final String NO_PORT = PREFIX + "no-port";
    static final String NODE_ADDRESS = PREFIX + "node-address";
    static final String NODE_META = PREFIX + "node-meta.";
    static final String FIELDS = PREFIX + "fields";
    static final String NODE_FIELDS = PREFIX + "node-fields";

    /** Holds the {@code Address} that an agent was given, if it is empty or not spelled like the instance's host. */
    static final String GIVEN_ADDRESS = PREFIX + "given-address";

    /** Holds the {@link NodeClaim} of an instance that a limited token registered. */
    static final String NODE_CLAIM = PREFIX + "node-claim";

    /** Marks an instance whose service id or check id was in use on its node, outside the limits of its token. */
    static final String REPEATS_IDS = PREFIX + "repeats-ids";

    /** Consul's default weight is 1. Scaling it keeps a service balanced while its instances move between the APIs. */
    static final int WEIGHT_SCALE = Instance.WEIGHT_DEFAULT;

    /** An instance needs a port. A service without one gets that of the discard protocol. */
    private static final int DISCARD_PORT = 9;

    public ConsulRegistration {
        tags = List.copyOf(tags);
    }

    /** Maps the body of {@code agent/service/register}. */
    public static ConsulRegistration ofAgent(LenientJson body, ConsulNode node) {
        ConsulRegistration service = ofService(body, body.get("Name"), node)
                .givenAs(body.get("Address").text());
        BodyFields.AGENT_SERVICE.checked(body);
        return service.with(CheckDefinition.ofService(body, service.serviceId(), service.instance, node));
    }

    /** Reads the node that a body of {@code catalog/register} describes. */
    static ConsulNode nodeOfCatalog(LenientJson body) {
        return new ConsulNode(
                required(body.get("Node")),
                host(body.get("Address")),
                texts(body.get("NodeMeta")),
                KeptFields.NODE.text(body));
    }

    /** @throws InvalidArgument if a body of {@code catalog/register} that has no service would change the node */
    static void refuseNodeUpdate(LenientJson body, ConsulNode known) {
        if (body.get("SkipNodeUpdate").flag()) {
            return;
        }
        LenientJson address = body.get("Address");
        Map<String, String> meta = texts(body.get("NodeMeta"));
        String fields = KeptFields.NODE.text(body);
        if (!(address.text().isEmpty() || host(address).equals(known.address()))
                || !(meta.isEmpty() || meta.equals(known.meta()))
                || !(fields.isEmpty() || fields.equals(known.fields()))) {
            throw new InvalidArgument(
                    "Service",
                    "missing; a node changes only together with a service, so send it or set SkipNodeUpdate");
        }
    }

    /** Maps the service in a body of {@code catalog/register}. */
    static ConsulRegistration ofCatalog(LenientJson body, ConsulNode node) {
        LenientJson json = body.get("Service");
        ConsulRegistration service = ofService(json, json.get("Service"), node);
        BodyFields.CATALOG_SERVICE.checked(json);
        return service.with(CheckDefinition.ofCatalog(body, service.serviceId()));
    }

    /**
     * Maps an element of {@code health/service}. The node is named after its address, so that the service replaces this
     * copy when it registers here itself. The checks keep the status that they have now, but
     * not their output, which may change with every probe.
     */
    public static ConsulRegistration ofHealthEntry(LenientJson entry) {
        Host address = host(entry.get("Node").get("Address"));
        ConsulNode node = new ConsulNode(
                ConsulNode.at(address).name(),
                address,
                texts(entry.get("Node").get("Meta")),
                KeptFields.NODE.text(entry.get("Node")));
        List<NamedCheck> checks = entry.get("Checks").items().stream()
                .filter(check -> !check.get("ServiceID").text().isEmpty() || !isPassing(check))
                .sorted(Comparator.comparing(ConsulRegistration::isPassing))
                .limit(NamedChecks.CHECKS_MAX)
                .map(check -> CheckDefinition.fixed(check, ""))
                .toList();
        LenientJson service = entry.get("Service");
        return ofService(service, service.get("Service"), node).with(new NamedChecks(checks));
    }

    /** Returns the id that {@link #ofHealthEntry} gives, even if the rest of the element is invalid. */
    public static InstanceId idOfHealthEntry(LenientJson entry) {
        LenientJson service = entry.get("Service");
        return ConsulNode.at(host(entry.get("Node").get("Address")))
                .instanceId(CheckDefinition.or(
                        service.get("ID").text(), service.get("Service").text()));
    }

    private static boolean isPassing(LenientJson check) {
        return check.get("Status").text().equals(CheckStatus.PASSING.text());
    }

    private static ConsulRegistration ofService(LenientJson json, LenientJson nameField, ConsulNode node) {
        refuseConnect(json);
        ServiceName name = new ServiceName(required(nameField));
        String id = CheckDefinition.or(json.get("ID").text(), name.value());
        Host host = json.get("Address").text().isEmpty() ? node.address() : host(json.get("Address"));
        host.refuseWildcard(json.get("Address").path());
        Map<String, Integer> namedPorts = namedPorts(json.get("Ports"));
        int port = mainPort(json);
        // Go's client sends zeros to the catalog if no weights are set.
        LenientJson weights = BodyFields.WEIGHTS.checked(json.get("Weights"));
        int given = number(weights.get("Passing"), 1);
        int passing = Math.max(1, given);
        int warning = Math.max(given == 0 ? 1 : 0, number(weights.get("Warning"), 1));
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
        Map.of(FIELDS, KeptFields.SERVICE.text(json), NODE_FIELDS, node.fields())
                .forEach((key, text) -> {
                    if (!text.isEmpty()) {
                        metadata.put(key, text);
                    }
                });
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
                namedPorts,
                new Locality(
                        Optional.of(node.name()),
                        Optional.of(json.get("Locality").get("Zone").text()),
                        Optional.of(json.get("Locality").get("Region").text())),
                Math.min(Instance.WEIGHT_MAX, passing * WEIGHT_SCALE),
                metadata,
                InstanceStatus.UP);
        return new ConsulRegistration(instance, ConsulTags.toNative(tags), NamedChecks.NONE, node);
    }

    private static Map<String, Integer> namedPorts(LenientJson ports) {
        Map<String, Integer> named = new HashMap<>();
        for (LenientJson port : ports.items()) {
            int number = number(port.get("Port"), 0);
            if (number == 0) {
                throw new InvalidArgument(port.get("Port").path(), "must be between 1 and 65535");
            }
            if (named.put(required(port.get("Name")), number) != null) {
                throw new InvalidArgument(port.get("Name").path(), "repeats the name of another port");
            }
        }
        return named;
    }

    /** Returns {@code Port}, or the default among {@code Ports}. Clients that know only the former read it there. */
    private static int mainPort(LenientJson json) {
        int port = number(json.get("Port"), 0);
        List<LenientJson> ports = json.get("Ports").items();
        if (ports.isEmpty()) {
            return port;
        }
        List<Integer> defaults = ports.stream()
                .filter(each -> each.get("Default").flag())
                .map(each -> number(each.get("Port"), 0))
                .toList();
        if (defaults.size() != 1) {
            throw new InvalidArgument(json.get("Ports").path(), "must have exactly one port with Default set to true");
        }
        if (port != 0 && port != defaults.get(0)) {
            throw new InvalidArgument(json.get("Port").path(), "must be left out, or equal the default among Ports");
        }
        return defaults.get(0);
    }

    /** Returns true for an instance that was mapped from Consul's JSON. */
    public static boolean isConsuls(Instance instance) {
        return instance.metadata().containsKey(ID);
    }

    static boolean isReserved(String key) {
        return key.startsWith(PREFIX) || NamedChecks.isKey(key);
    }

    private static void refuseConnect(LenientJson json) {
        LenientJson connect = json.get("Connect");
        if (!List.of("", "typical").contains(json.get("Kind").text())
                || connect.get("Native").flag()
                || !BodyFields.isZero(json.get("Proxy"))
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

    String serviceId() {
        return instance.metadata().getOrDefault(ID, "");
    }

    private ConsulRegistration givenAs(String address) {
        if (address.equals(instance.host().toString())) {
            return this;
        }
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.put(GIVEN_ADDRESS, address);
        return new ConsulRegistration(instance.withMetadata(metadata), tags, checks, node);
    }

    private ConsulRegistration with(NamedChecks newChecks) {
        return new ConsulRegistration(instance, tags, newChecks, node);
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
