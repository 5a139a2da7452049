// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import java.time.Duration;

/**
 * The host chosen for one attempt, passed to a {@link HostCall} or {@link AsyncHostCall}.
 *
 * @param instance the instance to call
 * @param remaining time left for the attempt; use it as the request's timeout and propagate it to the host
 * @param attempt the attempt number, starting at 0
 * @param distance 0 for the caller's own machine, 1 for its zone, 2 for its region, 3 for anywhere else
 * @param row for a SPARQL selector, the row that has placed the host's provider, with the provider's version and whether it is a backup; otherwise empty
 */
public record CalledHost(Instance instance, Duration remaining, int attempt, int distance, ProviderRow row) {

    /** Creates a host without a row. */
    public CalledHost(Instance instance, Duration remaining, int attempt, int distance) {
        this(instance, remaining, attempt, distance, ProviderRow.NONE);
    }

    public HostPort address() {
        return instance.address();
    }
}
