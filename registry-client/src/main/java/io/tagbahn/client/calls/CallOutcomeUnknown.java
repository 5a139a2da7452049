// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.Instance;
import io.tagbahn.thrift.ServicePeer;
import io.tagbahn.wire.WireInstance;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The call was sent and may or may not have been executed. Retry it only if it is idempotent. */
public final class CallOutcomeUnknown extends CallFailure {

    private transient List<Instance> hosts;

    /** @hidden */
    @Internal
    public CallOutcomeUnknown(String message, List<Instance> hosts, @Nullable Throwable cause) {
        super(
                hosts.stream()
                        .map(host -> host.serviceName() + " at " + host.address())
                        .collect(Collectors.joining(" and ", "", " may have executed the call; " + message)),
                cause);
        this.hosts = List.copyOf(hosts);
    }

    /**
     * Returns the hosts that may have executed the call, in the order of the attempts. The list is never empty.
     *
     * @since 0.6.0
     */
    public List<Instance> hosts() {
        return hosts;
    }

    /** An {@link Instance} is not serializable, but its Thrift form is. */
    private void writeObject(ObjectOutputStream out) throws IOException {
        out.defaultWriteObject();
        out.writeObject(hosts.stream().map(WireInstance::toPeer).toArray(ServicePeer[]::new));
    }

    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
        in.defaultReadObject();
        hosts = List.copyOf(WireInstance.fromPeers(List.of((ServicePeer[]) in.readObject())));
    }
}
