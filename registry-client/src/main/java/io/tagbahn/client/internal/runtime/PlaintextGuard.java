// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps a client's token off unencrypted connections beyond loopback, unless the user has turned TLS off. Thread-safe.
 *
 * <p>Such a node counts as unreachable, so that calls move to a node on loopback if there is one.
 */
final class PlaintextGuard {

    private final RegistryClientConfig config;
    private final Set<HostPort> refusedRegistries = ConcurrentHashMap.newKeySet();

    PlaintextGuard(RegistryClientConfig config) {
        this.config = config;
    }

    /** Returns why such a connection to a node must not be used, or empty if it may be. */
    Optional<RegistryException> refusal(HostPort node) {
        if (config.token().isTlsOff() || !config.token().hasSupplied()) {
            return Optional.empty();
        }
        Unreachable error = new Unreachable("not sent: the connection to " + node
                + " is unencrypted, so others on the network could read the token; use TLS, or turn it off explicitly with "
                + "TAGBAHN_TLS=false (Java: withTls(false), Spring: tagbahn.tls.enabled=false, "
                + "an import's source: --source-tls=false)");
        if (config.registries().contains(node)) {
            refusedRegistries.add(node);
        }
        return Optional.of(
                refusedRegistries.containsAll(config.registries()) ? error.dueTo(ErrorCause.UNENCRYPTED_TOKEN) : error);
    }
}
