// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.TokenInfo;
import io.tagbahn.net.TlsIdentity;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.edge.metrics.Metrics;
import io.tagbahn.server.security.ClusterKeys;
import io.tagbahn.server.security.ReloadingTls;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Declares the metrics that say when certificates and tokens expire. They name no token. */
final class CredentialMetrics {

    /** A token that is issued for at most this long is meant to expire, so an alert should ignore it. */
    private static final Duration SHORT_LIFETIME_MAX = Duration.ofDays(7);

    private CredentialMetrics() {}

    static void register(Metrics metrics, NodeAccess access, Optional<ClusterKeys> keys, InstantSource clock) {
        metrics.gauges(
                "tagbahn_certificate_expiry_timestamp_seconds",
                "When the node's certificate chain for clients or for members first expires; +Inf if it has none.",
                "port",
                () -> Map.of(
                        "clients",
                        seconds(access.tls().map(ReloadingTls::expiresAt)),
                        "members",
                        seconds(keys.map(ClusterKeys::expiresAt))));
        metrics.gauges(
                "tagbahn_certificate_lifetime_seconds",
                "The validity period of the certificate that expires first in that chain; +Inf if the node has none.",
                "port",
                () -> Map.of(
                        "clients",
                        lifetime(access.tls().map(ReloadingTls::identity)),
                        "members",
                        lifetime(keys.map(ClusterKeys::identity))));
        metrics.gauges(
                "tagbahn_token_expiry_timestamp_seconds",
                "When the next valid token expires, among those issued for up to a week (short) or longer"
                        + " (long); +Inf if none does.",
                "lifetime",
                () -> nextExpiries(access.tokens().current().all(), clock.instant()));
    }

    private static Map<String, Double> nextExpiries(Collection<Token> tokens, Instant now) {
        Map<String, Double> byLifetime =
                new HashMap<>(Map.of("short", Double.POSITIVE_INFINITY, "long", Double.POSITIVE_INFINITY));
        for (Token token : tokens) {
            TokenInfo info = token.info();
            if (info.revoked().isEmpty() && info.expires().filter(now::isBefore).isPresent()) {
                boolean isLong = info.expires().get().isAfter(info.created().plus(SHORT_LIFETIME_MAX));
                byLifetime.merge(isLong ? "long" : "short", seconds(info.expires()), Math::min);
            }
        }
        return byLifetime;
    }

    private static double seconds(Optional<Instant> time) {
        return time.isPresent() ? time.get().getEpochSecond() : Double.POSITIVE_INFINITY;
    }

    private static double lifetime(Optional<TlsIdentity> identity) {
        return identity.isPresent() ? identity.get().lifetime().toSeconds() : Double.POSITIVE_INFINITY;
    }
}
