// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.TokenRule;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.AccessMode;
import io.tagbahn.server.node.config.AccessSettings;
import io.tagbahn.server.node.config.DnsSettings;
import io.tagbahn.server.node.config.Setting;
import io.tagbahn.server.node.config.Settings;
import io.tagbahn.server.security.TlsFiles;
import java.util.List;
import java.util.Optional;

/**
 * Settings for the authentication and encryption of clients.
 *
 * @param mode if empty, open on loopback and tokens elsewhere
 * @param anonymousReads whether requests without a token may read
 * @param anonymousNamespaces the namespaces besides the default one that such requests may read
 * @param dnsNamespaces the namespaces that DNS answers for; if empty, DNS reads like any request without a token
 * @param plain whether tokens may be sent unencrypted beyond loopback
 * @param tokensMax stored tokens, including revoked ones
 * @param tls the files for the client ports; empty if TLS is off
 */
public record AccessConfig(
        Optional<AccessMode> mode,
        boolean anonymousReads,
        List<String> anonymousNamespaces,
        Optional<List<String>> dnsNamespaces,
        boolean plain,
        int tokensMax,
        Optional<TlsFiles> tls) {

    static AccessConfig of(Settings settings) {
        return new AccessConfig(
                settings.get(AccessSettings.MODE),
                settings.get(AccessSettings.ANONYMOUS),
                AccessSettings.anonymousNamespaces(settings),
                settings.get(DnsSettings.NAMESPACES),
                settings.get(AccessSettings.PLAIN),
                settings.get(AccessSettings.TOKENS),
                AccessSettings.tls(settings));
    }

    /** Returns what requests without a token may do. */
    Optional<TokenRule> anonymousRule() {
        return anonymousReads ? Optional.of(Access.anonymousRule(anonymousNamespaces)) : Optional.empty();
    }

    /**
     * Returns the access mode of a listener.
     *
     * @param setting the setting that holds the address, for the error message
     * @throws InvalidConfig if tokens would be sent unencrypted beyond loopback and the operator has not allowed that
     */
    AccessMode modeAt(Setting<?> setting, ListenAddress address) {
        boolean loopback = address.isLoopback();
        AccessMode effective = mode.orElse(loopback ? AccessMode.OPEN : AccessMode.TOKENS);
        if (loopback || effective == AccessMode.OPEN || tls.isPresent() || plain) {
            return effective;
        }
        throw setting.invalid(
                address.toString(),
                "other machines can reach this address; set tls.cert and tls.key (requests then need a token;"
                        + " 'tagbahn token bootstrap' creates the first), or access.plain=true if a proxy encrypts"
                        + " the traffic, or access.mode=open to let anyone read and change everything");
    }
}
