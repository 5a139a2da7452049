// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.vertx.core.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Rotates over the addresses of a host name, such as the replicas of a Compose service. Vert.x alone would dial only the
 * first. Names are resolved in the background, so no request waits for it. Confined to one event loop.
 */
final class HostAddresses {

    static final int NAMES_MAX = 4_096;
    static final Duration REFRESH = Duration.ofSeconds(2);

    /** Short, because another container may take over the address of one that was removed. */
    static final Duration EXPIRY = Duration.ofSeconds(10);

    static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(30);

    private static final class Name {
        List<InetAddress> addresses = List.of();
        final Map<InetAddress, Long> failedAtNanos = new HashMap<>();
        long resolvedAtNanos;
        long refreshAtNanos;
        boolean resolving;
        int turn;
    }

    private final Function<String, Future<List<InetSocketAddress>>> resolver;
    private final LongSupplier nanos;
    private final Map<String, Name> names = new LinkedHashMap<>(16, 0.75f, true);

    /** @param resolver completes on the event loop */
    HostAddresses(Function<String, Future<List<InetSocketAddress>>> resolver, LongSupplier nanos) {
        this.resolver = resolver;
        this.nanos = nanos;
    }

    /** Returns the address whose turn it is, or empty to dial the name itself. */
    Optional<InetAddress> next(String host) {
        long now = nanos.getAsLong();
        Name name = names.get(host);
        if (name == null) {
            name = new Name();
            name.refreshAtNanos = now;
            names.put(host, name);
            if (names.size() > NAMES_MAX) {
                names.remove(names.keySet().iterator().next());
            }
        }
        if (!name.resolving && now - name.refreshAtNanos >= 0) {
            resolve(host, name);
        }
        if (name.addresses.size() < 2 || now - name.resolvedAtNanos > EXPIRY.toNanos()) {
            return Optional.empty();
        }
        name.failedAtNanos.values().removeIf(failedAt -> now - failedAt > PAUSE_AFTER_FAILURE.toNanos());
        if (name.failedAtNanos.keySet().containsAll(name.addresses)) {
            name.failedAtNanos.clear();
        }
        do {
            name.turn = (name.turn + 1) % name.addresses.size();
        } while (name.failedAtNanos.containsKey(name.addresses.get(name.turn)));
        return Optional.of(name.addresses.get(name.turn));
    }

    /** Skips an address for a while, unless all others have failed too. */
    void failed(String host, InetAddress address) {
        Name name = names.get(host);
        if (name != null) {
            name.failedAtNanos.put(address, nanos.getAsLong());
        }
    }

    private void resolve(String host, Name name) {
        name.resolving = true;
        resolver.apply(host).onComplete(found -> {
            name.resolving = false;
            name.refreshAtNanos = nanos.getAsLong() + REFRESH.toNanos();
            if (found.succeeded()) {
                name.addresses = ofFirstFamily(found.result());
                name.resolvedAtNanos = nanos.getAsLong();
            }
        });
    }

    /** An IPv4 and an IPv6 address usually lead to one machine, and the second may be unreachable. */
    private static List<InetAddress> ofFirstFamily(List<InetSocketAddress> found) {
        return found.stream()
                .map(InetSocketAddress::getAddress)
                .filter(address ->
                        address.getClass() == found.get(0).getAddress().getClass())
                .distinct()
                .toList();
    }
}
