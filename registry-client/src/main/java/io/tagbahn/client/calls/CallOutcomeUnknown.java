// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.model.Instance;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The call was sent and may or may not have been executed. Retry it only if it is idempotent. */
public final class CallOutcomeUnknown extends CallFailure {

    private final List<Instance> hosts;

    CallOutcomeUnknown(String message, List<Instance> hosts, @Nullable Throwable cause) {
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
}
