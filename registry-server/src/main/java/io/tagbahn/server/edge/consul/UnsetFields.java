// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import static io.tagbahn.server.edge.consul.Documents.struct;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The fields that Consul's filters can select, but that responses leave out because they are unset. Most belong to the
 * service mesh. Each is given as a sample of its type.
 */
final class UnsetFields {

    private static final Map<String, Object> MESH_GATEWAY = struct("Mode", "");

    private static final Map<String, Object> UPSTREAM = withTexts(
            "DestinationType DestinationName DestinationNamespace DestinationPartition DestinationPeer Datacenter"
                    + " LocalBindAddress LocalBindSocketPath LocalBindSocketMode",
            struct("LocalBindPort", 0, "MeshGateway", MESH_GATEWAY));

    private static final Map<String, Object> EXPOSED_PATH =
            withTexts("Path Protocol", struct("ListenerPort", 0, "LocalPathPort", 0, "ParsedFromCheck", false));

    private static final Map<String, Object> ENVOY_EXTENSION =
            withTexts("Name ConsulVersion EnvoyVersion", struct("Required", false));

    private static final Map<String, Object> ACCESS_LOGS =
            withTexts("Type Path JSONFormat TextFormat", struct("Enabled", false, "DisableListenerLogs", false));

    private static final Map<String, Object> PROXY = withTexts(
            "DestinationServiceName DestinationServiceID LocalServiceAddress LocalServiceSocketPath Mode",
            struct(
                    "LocalServicePort", 0,
                    "Upstreams", List.of(UPSTREAM),
                    "MeshGateway", MESH_GATEWAY,
                    "Expose", struct("Checks", false, "Paths", List.of(EXPOSED_PATH)),
                    "TransparentProxy", struct("OutboundListenerPort", 0, "DialedDirectly", false),
                    "EnvoyExtensions", List.of(ENVOY_EXTENSION),
                    "AccessLogs", ACCESS_LOGS));

    static final Map<String, Object> NODE = withTexts("Partition PeerName", struct());
    static final Map<String, Object> SERVICE =
            withTexts("Partition PeerName", struct("Proxy", PROXY, "Connect", struct("Native", false)));
    static final Map<String, Object> CHECK = withTexts("Partition PeerName Interval Timeout", struct("ExposedPort", 0));

    private UnsetFields() {}

    private static Map<String, Object> withTexts(String names, Map<String, Object> struct) {
        List.of(names.split(" ")).forEach(name -> struct.put(name, ""));
        return struct;
    }

    /** Returns the value that a filter sees in place of an absent field: Go's zero value for the sample's type. */
    static Object valueOf(String name, Object sample) {
        if (sample instanceof Map) {
            return sample instanceof SortedMap ? new TreeMap<>() : Map.of();
        }
        if (sample instanceof List) {
            return List.of();
        }
        if (sample instanceof String) {
            return name.equals("Namespace") ? "default" : "";
        }
        return sample instanceof Integer ? (Object) 0 : (Object) false;
    }
}
