// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Instance;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Names a caller after the one service that is registered at its address. Not thread-safe. */
public final class ServicesByAddress {

    private static final String SEVERAL = "";

    private final Map<InetAddress, String> services = new HashMap<>();

    public void add(Instance instance) {
        instance.host()
                .address()
                .ifPresent(address -> services.merge(
                        address, instance.serviceName().value(), (one, other) -> one.equals(other) ? one : SEVERAL));
    }

    Optional<String> at(InetAddress address) {
        return Optional.ofNullable(services.get(address)).filter(service -> !service.equals(SEVERAL));
    }

    /** Returns a row with its caller's name, unless it has one or the address may have changed hands since. */
    public RecordedLookup named(RecordedLookup lookup, long nowMillis) {
        return Optional.ofNullable(lookup.caller().address())
                .filter(address -> nowMillis - lookup.lastSeenMillis() <= CallerLog.ADDRESS_TRUST.toMillis())
                .flatMap(this::at)
                .map(service -> lookup.as(lookup.caller().as(service), lookup.query()))
                .orElse(lookup);
    }
}
