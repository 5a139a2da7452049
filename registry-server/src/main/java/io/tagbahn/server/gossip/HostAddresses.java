// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.gossip;

import io.tagbahn.model.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A non-blocking DNS cache for the host names of members. Names are resolved in the background and refreshed when
 * stale.
 *
 * <p>Confined to one thread. Datagrams to a name that is not resolved yet are dropped, so gossip addresses should be IP
 * addresses.
 */
final class HostAddresses {

    /** Most cached names; beyond it the cache is cleared. */
    private static final int NAMES_MAX = 10_000;

    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Logger log = LoggerFactory.getLogger(HostAddresses.class);

    private final Map<String, Resolved> byName = new HashMap<>();
    private final Executor lookups;
    private final Executor owner;

    private record Resolved(@Nullable InetAddress address, long askedNanos) {}

    /**
     * Creates an empty cache.
     *
     * @param lookups runs the blocking lookups
     * @param owner the thread that uses the cache
     */
    HostAddresses(Executor lookups, Executor owner) {
        this.lookups = lookups;
        this.owner = owner;
    }

    Optional<InetSocketAddress> of(HostPort to, long nowNanos) {
        Optional<InetAddress> literal = to.host().address();
        if (literal.isPresent()) {
            return Optional.of(new InetSocketAddress(literal.get(), to.port()));
        }
        String name = to.host().toString();
        Resolved found = byName.get(name);
        if (found == null || nowNanos - found.askedNanos() > FRESH_NANOS) {
            if (byName.size() >= NAMES_MAX) {
                byName.clear();
            }
            byName.put(name, new Resolved(found == null ? null : found.address(), nowNanos));
            lookups.execute(() -> lookUp(name));
        }
        InetAddress address = found == null ? null : found.address();
        return address == null ? Optional.empty() : Optional.of(new InetSocketAddress(address, to.port()));
    }

    private void lookUp(String name) {
        try {
            InetAddress address = InetAddress.getByName(name);
            owner.execute(
                    () -> byName.computeIfPresent(name, (same, found) -> new Resolved(address, found.askedNanos())));
        } catch (UnknownHostException e) {
            log.debug("cannot resolve {}", name);
        }
    }
}
