// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import org.springframework.cloud.client.ServiceInstance;

/**
 * A registered instance as a Spring Cloud {@link ServiceInstance}.
 *
 * <p>The metadata is the instance's own, plus the keys {@code node}, {@code zone}, {@code region} and {@code weight}
 * for Spring Cloud LoadBalancer, unless the instance sets them itself. A weight other than the default replaces the
 * instance's own key, so that Spring's weighted balancer follows an operator's weight.
 *
 * @param serviceId the requested service id, which differs from the instance's service name for a semantic alias
 * @param instance the registered instance
 * @param metadata the combined metadata
 */
public record TagbahnServiceInstance(String serviceId, Instance instance, Map<String, String> metadata)
        implements ServiceInstance {

    /** The metadata key whose value {@code true} means that the instance is called over HTTPS. */
    public static final String SECURE = "secure";

    static final int HTTPS = 443;

    /** The metadata key of a host name that an IP address has replaced. */
    private static final String REGISTERED_HOST = "tagbahn.registered-host";

    public TagbahnServiceInstance {
        metadata = Map.copyOf(metadata);
    }

    static TagbahnServiceInstance of(String serviceId, Instance instance) {
        Map<String, String> metadata = new HashMap<>();
        instance.locality().node().ifPresent(node -> metadata.put("node", node));
        instance.locality().zone().ifPresent(zone -> metadata.put("zone", zone));
        instance.locality().region().ifPresent(region -> metadata.put("region", region));
        metadata.put("weight", String.valueOf(instance.weight()));
        metadata.putAll(instance.metadata());
        if (instance.weight() != Instance.WEIGHT_DEFAULT) {
            metadata.put("weight", String.valueOf(instance.weight()));
        }
        return new TagbahnServiceInstance(serviceId, instance, metadata);
    }

    /** Returns this instance with the IP address to which its host name resolves. */
    TagbahnServiceInstance at(HostPort resolved) {
        Map<String, String> named = new HashMap<>(metadata);
        named.put(REGISTERED_HOST, getHost());
        Instance moved = Instance.of(instance.serviceName(), resolved)
                .withId(instance.id())
                .withNamespace(instance.namespace())
                .withNamedPorts(instance.namedPorts())
                .withLocality(instance.locality())
                .withWeight(instance.weight())
                .withMetadata(instance.metadata());
        return new TagbahnServiceInstance(serviceId, moved, named);
    }

    /** Returns the host with which an instance has registered, even if it is wrapped or {@linkplain #at resolved}. */
    static String registeredHost(ServiceInstance instance) {
        Map<String, String> metadata = instance.getMetadata();
        String name = metadata == null ? null : metadata.get(REGISTERED_HOST);
        return name == null ? instance.getHost() : name;
    }

    @Override
    public String getInstanceId() {
        return instance.id().toString();
    }

    @Override
    public String getServiceId() {
        return serviceId;
    }

    @Override
    public String getHost() {
        String host = instance.host().toString();
        return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    }

    @Override
    public int getPort() {
        return instance.port();
    }

    @Override
    public boolean isSecure() {
        String said = metadata.get(SECURE);
        return said == null
                ? instance.port() == HTTPS || instance.namedPorts().getOrDefault(SECURE, 0) == instance.port()
                : Boolean.parseBoolean(said);
    }

    @Override
    public String getScheme() {
        return isSecure() ? "https" : "http";
    }

    @Override
    public URI getUri() {
        return URI.create(getScheme() + "://" + instance.address());
    }

    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }
}
