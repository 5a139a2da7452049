// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.service.gateway.MirroredInstance;
import io.tagbahn.server.service.gateway.RegistryMirror;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An instance as Eureka's clients see it, through whichever API it registered. Any API can write the keys
 * {@code eureka.*}, and one unreadable instance makes a client reject the whole registry, so no value is trusted.
 *
 * @param app the service name in upper case
 * @param conceptVips the short names of its concepts, except those that are the name of an application
 * @param isScaled whether its weight is listed on the registry's scale; see {@link EurekaWeights}
 */
record EurekaInstance(MirroredInstance mirrored, String app, List<String> conceptVips, boolean isScaled) {

    /** What a delta says has happened to an instance. Other responses say ADDED. */
    enum Action {
        ADDED,
        MODIFIED,
        DELETED
    }

    static EurekaInstance of(MirroredInstance mirrored, Predicate<String> isApp) {
        return new EurekaInstance(
                mirrored,
                appOf(mirrored),
                mirrored.concepts().stream()
                        .filter(name -> !name.contains(",") && !isApp.test(EurekaRegistration.upperCase(name)))
                        .toList(),
                false);
    }

    EurekaInstance withScaled(boolean scaled) {
        return new EurekaInstance(mirrored, app, conceptVips, scaled);
    }

    static String appOf(MirroredInstance mirrored) {
        return EurekaRegistration.upperCase(
                mirrored.registration().instance().serviceName().value());
    }

    /**
     * Returns this instance as a reader may see it.
     *
     * @param isApp whether the reader can see an application of that name
     */
    Optional<EurekaInstance> visibleTo(RegistryMirror.Viewer viewer, Predicate<String> isApp) {
        return viewer.limitedToken().isEmpty()
                ? Optional.of(this)
                : viewer.visible(mirrored, EurekaKeys.PREFIX)
                        .map(visible -> of(visible, isApp).withScaled(isScaled));
    }

    RegistrationView registration() {
        return mirrored.registration();
    }

    Instance instance() {
        return registration().instance();
    }

    private Optional<String> stored(String key) {
        return Optional.ofNullable(instance().metadata().get(key));
    }

    private OptionalLong storedNumber(String key) {
        try {
            return stored(key).stream().mapToLong(Long::parseLong).findFirst();
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /** Returns true if the instance registered through Eureka's API, or was imported from Eureka. */
    boolean isEurekas() {
        return stored(EurekaKeys.DATA_CENTER).isPresent()
                && instance().id().value().startsWith(instance().serviceName() + "/");
    }

    /** Returns true if the instance has a lease that Eureka's heartbeats renew. */
    boolean isRenewable() {
        return isEurekas() && !registration().persistent();
    }

    String id() {
        return isEurekas() ? EurekaIds.of(instance()) : instance().id().value();
    }

    /** Returns true if the client gave this instance an older {@code lastDirtyTimestamp}. */
    boolean isOlderThan(long lastDirty) {
        return storedNumber(EurekaKeys.LAST_DIRTY).orElse(Long.MAX_VALUE) < lastDirty;
    }

    boolean isNewerThan(Instance other) {
        String lastDirty = other.metadata().get(EurekaKeys.LAST_DIRTY);
        return lastDirty != null && storedNumber(EurekaKeys.LAST_DIRTY).orElse(0) > Long.parseLong(lastDirty);
    }

    /** Returns the status that the instance itself reports. */
    EurekaStatus ownStatus() {
        return instance().status() == InstanceStatus.UP
                ? EurekaStatus.UP
                : notUp(stored(EurekaKeys.STATUS).flatMap(EurekaStatus::find));
    }

    Optional<EurekaStatus> override() {
        return registration().operatorStatus().map(any -> notUp(eurekaOverride()));
    }

    /** Returns the override if it was set through Eureka's API. */
    Optional<EurekaStatus> eurekaOverride() {
        return registration().operatorReason().flatMap(EurekaStatus::ofReason);
    }

    private static EurekaStatus notUp(Optional<EurekaStatus> word) {
        return word.filter(status -> status != EurekaStatus.UP).orElse(EurekaStatus.OUT_OF_SERVICE);
    }

    /**
     * As in Eureka, an instance that reports DOWN or STARTING is believed even if it has an override. An instance of weight 0 is
     * never UP, because most of Eureka's clients ignore weights.
     */
    EurekaStatus status() {
        EurekaStatus own = ownStatus();
        EurekaStatus status = override()
                .filter(any -> own != EurekaStatus.DOWN && own != EurekaStatus.STARTING)
                .orElse(registration().failing().isPresent() ? EurekaStatus.DOWN : own);
        return status == EurekaStatus.UP && registration().weight() == 0 ? EurekaStatus.OUT_OF_SERVICE : status;
    }

    /** @param key {@link EurekaKeys#VIP} or {@link EurekaKeys#SECURE_VIP} */
    List<String> vips(String key) {
        String list =
                isEurekas() ? stored(key).orElse("") : instance().serviceName().value();
        Stream<String> own = EurekaRegistration.vips(list).filter(this::isRegisteredAs);
        return Stream.concat(own, conceptVips.stream()).distinct().toList();
    }

    /** A token's limits apply to names and tags, so an instance must not claim a VIP through its metadata alone. */
    private boolean isRegisteredAs(String vip) {
        return EurekaRegistration.upperCase(vip).equals(app)
                || EurekaRegistration.tag(vip)
                        .map(tag -> registration().tags().contains(tag.spelling()))
                        .orElse(true);
    }

    Element element(Action action) {
        String host = instance().host().toString();
        // Spring Cloud's other registries mark an HTTPS port in this way.
        boolean secure = stored("secure").equals(Optional.of("true"))
                || instance().namedPorts().getOrDefault("secure", 0)
                        == instance().port();
        Port plain = new Port(instance().port(), !secure);
        Port tls = new Port(secure ? instance().port() : EurekaRegistration.SECURE_PORT_DEFAULT, secure);
        long updated = registration().generation();
        Element element = new Element()
                .put("instanceId", id())
                .put(
                        "hostName",
                        stored(EurekaKeys.HOST_NAME)
                                .filter(name -> !name.isBlank())
                                .orElse(host))
                .put("app", app)
                .put("ipAddr", stored(EurekaKeys.IP_ADDRESS).orElse(host))
                .put("status", status().name())
                .put(
                        EurekaXml.OVERRIDDEN_STATUS,
                        override().orElse(EurekaStatus.UNKNOWN).name())
                .put("port", port(EurekaKeys.PORT, plain))
                .put("securePort", port(EurekaKeys.SECURE_PORT, tls))
                .put("countryId", (int) storedNumber(EurekaKeys.COUNTRY).orElse(1))
                .put("dataCenterInfo", dataCenter())
                .put("leaseInfo", lease(updated))
                .put("metadata", metadata());
        for (String field : EurekaKeys.TEXT_FIELDS) {
            stored(EurekaKeys.of(field)).ifPresent(value -> element.put(field, value));
        }
        for (String field : List.of("vipAddress", "secureVipAddress")) {
            List<String> vips = vips(EurekaKeys.of(field));
            if (!vips.isEmpty()) {
                element.put(field, String.join(",", vips));
            }
        }
        return element.put(
                        "isCoordinatingDiscoveryServer",
                        String.valueOf(stored(EurekaKeys.COORDINATING).isPresent()))
                .put("lastUpdatedTimestamp", String.valueOf(updated))
                .put(
                        "lastDirtyTimestamp",
                        String.valueOf(storedNumber(EurekaKeys.LAST_DIRTY).orElse(updated)))
                .put("actionType", action.name());
    }

    private Element port(String key, Port ifAbsent) {
        return stored(key).flatMap(Port::parse).orElse(ifAbsent).element();
    }

    private Element dataCenter() {
        String name = stored(EurekaKeys.DATA_CENTER)
                .filter(EurekaRegistration.DATA_CENTERS::contains)
                .orElse(EurekaRegistration.MY_OWN);
        if (!name.equals(EurekaRegistration.AMAZON)) {
            return new Element()
                    .put(EurekaKeys.JAVA_CLASS, "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo")
                    .put("name", name);
        }
        SortedMap<String, String> metadata = new TreeMap<>();
        String prefix = EurekaKeys.DATA_CENTER_METADATA;
        instance().metadata().forEach((key, value) -> {
            if (key.startsWith(prefix) && key.length() > prefix.length()) {
                metadata.put(key.substring(prefix.length()), value);
            }
        });
        return new Element()
                .put(EurekaKeys.JAVA_CLASS, "com.netflix.appinfo.AmazonInfo")
                .put("name", name)
                .put("metadata", new Element.Entries(metadata));
    }

    /** Heartbeats are not reflected: each would be a change of the registry, and make it be rendered again. */
    private Element lease(long updated) {
        long seconds = registration().persistent()
                ? EurekaRegistration.LEASE_SECONDS_DEFAULT
                : Math.max(1, registration().lease().toSeconds());
        return new Element()
                .put("renewalIntervalInSecs", (int)
                        storedNumber(EurekaKeys.RENEWAL_INTERVAL).orElse(EurekaRegistration.RENEWAL_SECONDS_DEFAULT))
                .put("durationInSecs", seconds)
                .put("registrationTimestamp", updated)
                .put("lastRenewalTimestamp", updated)
                .put("evictionTimestamp", 0)
                .put("serviceUpTimestamp", updated);
    }

    private Element.Entries metadata() {
        SortedMap<String, String> metadata = new TreeMap<>(instance().metadata());
        metadata.keySet().removeIf(key -> EurekaKeys.isReserved(key) || key.equals(EurekaKeys.JAVA_CLASS));
        if (!isEurekas()) {
            // Spring's load balancer prefers zones by this key.
            instance().locality().zone().ifPresent(zone -> metadata.putIfAbsent(EurekaRegistration.ZONE, zone));
        }
        EurekaWeights.listed(registration(), isScaled)
                .ifPresent(weight -> metadata.put(EurekaWeights.KEY, Long.toString(weight)));
        return new Element.Entries(metadata);
    }
}
