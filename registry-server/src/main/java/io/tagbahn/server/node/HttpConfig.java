// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.server.edge.http.HttpLimits;
import io.tagbahn.server.node.config.HttpSettings;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.server.node.config.Settings;
import java.util.Optional;

/**
 * Settings of the HTTP server.
 *
 * @param listen empty if HTTP is off
 * @param asked whether the operator set the address; if not, a busy port disables HTTP instead of failing the start
 * @param threads event loops; 0 means one per two processors, at most {@value #LOOPS_MAX}
 */
public record HttpConfig(Optional<ListenAddress> listen, boolean asked, int threads, HttpLimits limits) {

    private static final int LOOPS_MAX = 8;

    /** Returns the number of event loops to start. */
    int loops(int processors) {
        return threads == 0 ? Math.max(1, Math.min(LOOPS_MAX, processors / 2)) : threads;
    }

    static HttpConfig of(Settings settings) {
        boolean explicit = settings.isSet(HttpSettings.LISTEN);
        // A node on an ephemeral Thrift port must not claim the default HTTP port.
        boolean ephemeral = !explicit && settings.get(NodeSettings.LISTEN).port() == 0;
        return new HttpConfig(
                settings.get(HttpSettings.LISTEN)
                        .map(address -> ephemeral ? new ListenAddress(address.host(), 0) : address),
                explicit,
                settings.get(HttpSettings.THREADS),
                HttpSettings.limits(settings));
    }
}
