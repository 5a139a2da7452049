// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointConditions;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.tagbahn.model.InstanceStatus;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What an import needs of an EndpointSlice. */
record Slice(String namespace, String name, String service, String family, List<Backend> backends) {

    static final String SERVICE_LABEL = "kubernetes.io/service-name";

    /** One endpoint. Texts that the slice lacks are empty. */
    record Backend(
            String address,
            Map<String, Integer> ports,
            Map<String, String> protocols,
            InstanceStatus status,
            boolean terminating,
            String pod,
            String node,
            String zone) {

        /** Decides between endpoints with one address, which a new pod can reuse while the old one is still listed. */
        static final Comparator<Backend> LIVE_FIRST = Comparator.comparing(Backend::terminating)
                .thenComparing(backend -> backend.status() != InstanceStatus.UP)
                .thenComparing(Backend::pod);
    }

    static Slice of(EndpointSlice slice) {
        Map<String, Integer> ports = new HashMap<>();
        Map<String, String> protocols = new HashMap<>();
        for (EndpointPort port : Objects.requireNonNullElse(slice.getPorts(), List.<EndpointPort>of())) {
            if (port.getPort() != null) {
                ports.put(text(port.getName()), port.getPort());
            }
            if (port.getAppProtocol() != null) {
                protocols.put(text(port.getName()), port.getAppProtocol());
            }
        }
        Map<String, Integer> shared = Map.copyOf(ports);
        List<Backend> backends = Objects.requireNonNullElse(slice.getEndpoints(), List.<Endpoint>of()).stream()
                .filter(endpoint -> endpoint.getAddresses() != null
                        && !endpoint.getAddresses().isEmpty())
                .map(endpoint -> backend(endpoint, shared, protocols))
                .toList();
        ObjectMeta metadata = slice.getMetadata();
        String service =
                metadata.getLabels() == null ? "" : text(metadata.getLabels().get(SERVICE_LABEL));
        return new Slice(metadata.getNamespace(), metadata.getName(), service, text(slice.getAddressType()), backends);
    }

    /** Absent conditions mean ready, serving and not terminating. Kubernetes uses only the first address. */
    private static Backend backend(Endpoint endpoint, Map<String, Integer> ports, Map<String, String> protocols) {
        EndpointConditions conditions =
                Objects.requireNonNullElseGet(endpoint.getConditions(), EndpointConditions::new);
        boolean terminating = Objects.requireNonNullElse(conditions.getTerminating(), false);
        InstanceStatus status = InstanceStatus.UP;
        if (!Objects.requireNonNullElse(conditions.getReady(), true)) {
            status = terminating && Objects.requireNonNullElse(conditions.getServing(), true)
                    ? InstanceStatus.DRAINING
                    : InstanceStatus.OUT_OF_SERVICE;
        }
        ObjectReference target = endpoint.getTargetRef();
        String pod = target != null && "Pod".equals(target.getKind()) ? text(target.getName()) : "";
        return new Backend(
                endpoint.getAddresses().get(0),
                ports,
                protocols,
                status,
                terminating,
                pod,
                text(endpoint.getNodeName()),
                text(endpoint.getZone()));
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }
}
