// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Host;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Names a caller after the one service that is registered at its address. Not thread-safe. */
public final class ServicesByAddress {

    private static final String SEVERAL = "";

    private final Map<InetAddress, String> services = new HashMap<>();

    public void add(Host host, String service) {
        host.address()
                .ifPresent(
                        address -> services.merge(address, service, (one, other) -> one.equals(other) ? one : SEVERAL));
    }

    /** Returns the address of a row's caller, unless the caller has a name or the address may have changed hands since. */
    public static Optional<InetAddress> trustedAddress(RecordedLookup lookup, long nowMillis) {
        return Optional.ofNullable(lookup.caller().address())
                .filter(address -> nowMillis - lookup.lastSeenMillis() <= CallerLog.ADDRESS_TRUST.toMillis());
    }

    Optional<String> at(InetAddress address) {
        return Optional.ofNullable(services.get(address)).filter(service -> !service.equals(SEVERAL));
    }

    /** Returns a row with the name of the service at its {@linkplain #trustedAddress address}, if there is one. */
    public RecordedLookup named(RecordedLookup lookup, long nowMillis) {
        return trustedAddress(lookup, nowMillis)
                .flatMap(this::at)
                .map(service -> lookup.as(lookup.caller().as(service), lookup.query()))
                .orElse(lookup);
    }
}
