// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.Host;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.edge.http.HttpCall;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Map;

/**
 * A machine as Consul's clients see it. There are no agents, so the address of a caller stands for its agent.
 *
 * @param name scopes the ids of services and checks
 * @param fields the stored text of {@link KeptFields#NODE}
 */
public record ConsulNode(String name, Host address, Map<String, String> meta, String fields) {

    public ConsulNode {
        meta = Map.copyOf(meta);
    }

    /** Returns the node that is named after its address, as one DNS label. */
    public static ConsulNode at(Host address) {
        return new ConsulNode(nameOf(address.toString()), address, Map.of(), "");
    }

    static String nameOf(String address) {
        return address.replace('.', '-').replace(':', '-');
    }

    boolean isNamedAfterAddress() {
        return name.equalsIgnoreCase(nameOf(address.toString()));
    }

    /** Returns true if an instance gives its node the same metadata and further fields. */
    boolean hasDetailsOf(ConsulInstance instance) {
        return meta.equals(instance.nodeMeta())
                && KeptFields.NODE.restore(fields).equals(instance.nodeFields());
    }

    /** Returns the caller's node. */
    static ConsulNode of(HttpCall call) {
        InetSocketAddress caller = call.caller()
                .orElseThrow(() -> new InvalidArgument(
                        "X-Forwarded-For", "must list IP addresses or host names, separated by commas"));
        return at(
                caller.isUnresolved()
                        ? Host.parse(caller.getHostString())
                        : Host.ofAddress(caller.getAddress().getAddress()));
    }

    /** Returns true if the caller came over the loopback, and the host is another address of the same machine. */
    boolean sharesMachineWith(Host host) {
        try {
            return address.address().filter(InetAddress::isLoopbackAddress).isPresent()
                    && host.address().isPresent()
                    && NetworkInterface.getByInetAddress(host.address().get()) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    /** Returns the usual id of the instance that registers a service id at this node. */
    InstanceId instanceId(String serviceId) {
        return new InstanceId(serviceId + "@" + name);
    }
}
