// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.router.Protocol;
import java.util.Map;

/** Tells TChannel instances from others in the registry. */
final class TChannelInstances {

    static final Protocol PROTOCOL = new Protocol(TChannelListener.PROTOCOL, TChannelInstances::speaks);

    private static final String METADATA_KEY = "protocol";

    private TChannelInstances() {}

    /** Returns the instance that an advertisement registers. Its metadata keeps HTTP requests away. */
    static Instance of(ServiceName name, HostPort address) {
        return Instance.of(name, address).withMetadata(Map.of(METADATA_KEY, PROTOCOL.name()));
    }

    /** Returns true unless the instance declares another protocol, or TLS, and has no port named {@code tchannel}. */
    static boolean speaks(Instance instance) {
        String declared = instance.metadata().getOrDefault(METADATA_KEY, PROTOCOL.name());
        return instance.namedPorts().containsKey(PROTOCOL.name())
                || (declared.equalsIgnoreCase(PROTOCOL.name())
                        && instance.namedPorts().getOrDefault("secure", 0) != instance.port()
                        && !Boolean.parseBoolean(instance.metadata().get("secure")));
    }

    static HostPort address(Instance instance) {
        return new HostPort(instance.host(), instance.namedPorts().getOrDefault(PROTOCOL.name(), instance.port()));
    }
}
