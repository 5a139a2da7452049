// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.model.Host;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.Locality;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.LenientJson;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Maps an instance in Eureka's JSON to a registration. {@link EurekaInstance} is the reverse.
 *
 * @param instance its service is the application in lower case. Its id is {@code service/instanceId}, because Eureka's
 *     ids are unique only within an application. What only Eureka has is in the metadata keys {@code eureka.*}
 * @param tags the VIPs other than the service name, so that other APIs find them and a token's limits apply to them
 */
public record EurekaRegistration(Instance instance, List<Tag> tags, Duration lease) {

    static final int LEASE_SECONDS_DEFAULT = 90;
    static final int RENEWAL_SECONDS_DEFAULT = 30;
    static final int PORT_DEFAULT = 7001;
    static final int SECURE_PORT_DEFAULT = 7002;
    static final String AMAZON = "Amazon";
    static final String MY_OWN = "MyOwn";
    static final List<String> DATA_CENTERS = List.of(MY_OWN, AMAZON, "Netflix");
    static final String ZONE = "zone";

    /** An instance needs a port. One that has none gets that of the discard protocol. */
    private static final int DISCARD_PORT = 9;

    public EurekaRegistration {
        tags = List.copyOf(tags);
    }

    /**
     * Maps the value of {@code instance} in a registration or a listing. Does no I/O.
     *
     * @throws InvalidArgument with the path of the field in the JSON
     */
    public static EurekaRegistration of(LenientJson json) {
        String hostName = required(json.get("hostName"));
        String ipAddress = required(json.get("ipAddr"));
        ServiceName service = service(json.get("app"));
        Host host = host(json.get("hostName"), ipAddress);
        Port plain = Port.of(json.get("port"), PORT_DEFAULT, true);
        Port secure = Port.of(json.get("securePort"), SECURE_PORT_DEFAULT, false);

        Map<String, String> metadata = texts(json.get("metadata"), "");
        metadata.keySet().forEach(key -> checkKey(json.get("metadata").path(), key));
        metadata.putAll(dataCenter(json.get("dataCenterInfo")));
        metadata.putAll(optionalFields(json));
        metadata.put(EurekaKeys.PORT, plain.text());
        metadata.put(EurekaKeys.SECURE_PORT, secure.text());
        Map.of(EurekaKeys.HOST_NAME, hostName, EurekaKeys.IP_ADDRESS, ipAddress).forEach((key, value) -> {
            if (!value.equals(host.toString()) && !isWildcard(value)) {
                metadata.put(key, value);
            }
        });

        int port = plain.enabled() || !secure.enabled() ? plain.number() : secure.number();
        Instance instance = new Instance(
                id(service, json.get("instanceId"), metadata, hostName),
                service,
                host,
                port == 0 ? DISCARD_PORT : port,
                secure.enabled() && secure.number() > 0 ? Map.of("secure", secure.number()) : Map.of(),
                Locality.UNKNOWN,
                Instance.WEIGHT_DEFAULT,
                metadata,
                EurekaStatus.UP.toNative());
        LenientJson status = json.get("status");
        int seconds = json.get("leaseInfo").get("durationInSecs").integer(0);
        return new EurekaRegistration(
                withStatus(
                        withMetadata(instance, Map.of()),
                        status.isAbsent() ? EurekaStatus.UP : EurekaStatus.reported(status.text())),
                tags(json, service),
                Duration.ofSeconds(seconds > 0 ? seconds : LEASE_SECONDS_DEFAULT));
    }

    /** Returns the id that {@link #of} gives, even if the rest of the instance is invalid. */
    public static InstanceId idOf(LenientJson json) {
        LenientJson dataCenter = json.get("dataCenterInfo");
        return id(
                service(json.get("app")),
                json.get("instanceId"),
                dataCenter.get("name").text().equals(AMAZON) ? dataCenter(dataCenter) : Map.of(),
                json.get("hostName").text());
    }

    /** Returns the reason for an override here that equals the one in a listing, if that keeps the instance out of service. */
    public static Optional<String> overrideReason(LenientJson json) {
        return EurekaStatus.find(json.get(EurekaXml.OVERRIDDEN_STATUS).text())
                .filter(status -> status != EurekaStatus.UNKNOWN)
                .flatMap(EurekaStatus::reason);
    }

    /** Returns a copy that is not up, whatever it reports. */
    public EurekaRegistration outOfService() {
        return instance.status() == EurekaStatus.UP.toNative()
                ? with(withStatus(instance, EurekaStatus.OUT_OF_SERVICE))
                : this;
    }

    /** Returns the request that registers the instance with its lease. */
    public RegisterRequest request() {
        return new RegisterRequest(instance, tags, Optional.of(lease), RegisterMode.REPLACE, OptionalLong.empty());
    }

    EurekaRegistration with(Instance other) {
        return new EurekaRegistration(other, tags, lease);
    }

    /** Returns a copy with more of the user's metadata, and the zone that the result names. */
    static Instance withMetadata(Instance instance, Map<String, String> added) {
        added.keySet().forEach(key -> checkKey("metadata", key));
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.putAll(added);
        Optional<String> zone = Optional.ofNullable(
                metadata.getOrDefault(ZONE, metadata.get(EurekaKeys.DATA_CENTER_METADATA + "availability-zone")));
        return instance.withMetadata(metadata).withLocality(new Locality(Optional.empty(), zone, Optional.empty()));
    }

    /** Returns a copy with another status of its own. */
    static Instance withStatus(Instance instance, EurekaStatus status) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.put(EurekaKeys.STATUS, status.name());
        metadata.remove(EurekaKeys.STATUS, EurekaStatus.UP.name());
        return instance.withMetadata(metadata).withStatus(status.toNative());
    }

    /** Splits a comma-separated list of VIPs. */
    static Stream<String> vips(String list) {
        return Arrays.stream(list.split(",", -1)).map(String::strip).filter(vip -> !vip.isEmpty());
    }

    /** Returns the tag that stands for a VIP. One that no service could be named after has none. */
    static Optional<Tag> tag(String vip) {
        try {
            return Optional.of(Tag.parse(lowerCase(vip)));
        } catch (InvalidArgument | InvalidServiceName e) {
            return Optional.empty();
        }
    }

    /** Folds case as Eureka's clients do, which compare in upper case. */
    static String lowerCase(String name) {
        return upperCase(name).toLowerCase(Locale.ROOT);
    }

    static String upperCase(String name) {
        return name.toUpperCase(Locale.ROOT);
    }

    private static List<Tag> tags(LenientJson json, ServiceName service) {
        return vips(json.get("vipAddress").text() + ","
                        + json.get("secureVipAddress").text())
                .flatMap(vip -> tag(vip).stream())
                .filter(tag -> !tag.spelling().equals(service.value()))
                .distinct()
                .toList();
    }

    private static void checkKey(String field, String key) {
        if (EurekaKeys.isReserved(key) || key.equals(EurekaKeys.JAVA_CLASS)) {
            throw new InvalidArgument(field, "the key '" + key + "' is reserved");
        }
    }

    private static String required(LenientJson field) {
        if (field.text().isBlank()) {
            throw new InvalidArgument(field.path(), "missing");
        }
        return field.text();
    }

    private static ServiceName service(LenientJson app) {
        try {
            return new ServiceName(lowerCase(required(app)));
        } catch (InvalidServiceName e) {
            throw new InvalidArgument(app.path(), String.valueOf(e.getMessage()));
        }
    }

    /** Eureka's clients call the host name. Eureka does not check it, so the address stands in for an invalid one or a wildcard. */
    private static Host host(LenientJson hostName, String ipAddress) {
        try {
            return callable(hostName.text());
        } catch (InvalidArgument invalidName) {
            try {
                return callable(ipAddress);
            } catch (InvalidArgument invalidAddress) {
                throw invalidName.at(hostName.path());
            }
        }
    }

    private static Host callable(String text) {
        Host host = Host.parse(text);
        host.refuseWildcard("host");
        return host;
    }

    private static boolean isWildcard(String text) {
        try {
            return Host.parse(text).isWildcard();
        } catch (InvalidArgument e) {
            return false;
        }
    }

    private static InstanceId id(
            ServiceName service, LenientJson given, Map<String, String> metadata, String hostName) {
        String atAmazon = metadata.getOrDefault(EurekaKeys.DATA_CENTER_METADATA + "instance-id", "");
        String id = Stream.of(given.text(), atAmazon)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse(hostName);
        try {
            return new InstanceId(EurekaIds.usual(service.value(), id));
        } catch (InvalidArgument e) {
            throw e.at(given.path());
        }
    }

    private static Map<String, String> dataCenter(LenientJson json) {
        String name = required(json.get("name"));
        if (!DATA_CENTERS.contains(name)) {
            throw new InvalidArgument(json.get("name").path(), "must be one of " + String.join(", ", DATA_CENTERS));
        }
        Map<String, String> keys =
                name.equals(AMAZON) ? texts(json.get("metadata"), EurekaKeys.DATA_CENTER_METADATA) : new HashMap<>();
        keys.put(EurekaKeys.DATA_CENTER, name);
        return keys;
    }

    private static Map<String, String> optionalFields(LenientJson json) {
        Map<String, String> keys = new HashMap<>();
        EurekaKeys.TEXT_FIELDS.forEach(
                field -> keys.put(EurekaKeys.of(field), json.get(field).text()));
        keys.put(EurekaKeys.VIP, json.get("vipAddress").text());
        keys.put(EurekaKeys.SECURE_VIP, json.get("secureVipAddress").text());
        LenientJson lastDirty = json.get("lastDirtyTimestamp");
        if (!lastDirty.text().isEmpty()) {
            keys.put(EurekaKeys.LAST_DIRTY, String.valueOf(HttpCall.number(lastDirty.path(), lastDirty.text())));
        }
        int country = json.get("countryId").integer(1);
        keys.put(EurekaKeys.COUNTRY, country == 1 ? "" : String.valueOf(country));
        int renewal = json.get("leaseInfo").get("renewalIntervalInSecs").integer(0);
        keys.put(
                EurekaKeys.RENEWAL_INTERVAL,
                renewal <= 0 || renewal == RENEWAL_SECONDS_DEFAULT ? "" : String.valueOf(renewal));
        keys.values().removeIf(String::isEmpty);
        keys.remove(EurekaKeys.of("sid"), "na");
        LenientJson coordinating = json.get("isCoordinatingDiscoveryServer");
        if (coordinating.text().equalsIgnoreCase("true")) {
            keys.put(EurekaKeys.COORDINATING, "true");
        }
        return keys;
    }

    private static Map<String, String> texts(LenientJson object, String prefix) {
        Map<String, String> texts = new HashMap<>();
        object.fields().forEach((key, value) -> texts.put(prefix + key, value.text()));
        texts.remove(prefix + EurekaKeys.JAVA_CLASS);
        return texts;
    }
}
