// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.server.access.AccessMode;
import io.tagbahn.server.node.config.Settings;
import io.tagbahn.server.security.TlsFiles;
import java.net.InetAddress;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Who may call a node, and how calls travel.
 *
 * @param mode absent: follows from where the node listens
 * @param anonymousReads whether calls without a token may read
 * @param plain whether tokens may travel unencrypted beyond the loopback
 * @param tokensMax tokens that are known, revoked ones among them
 * @param tls of the ports for clients; absent where they are plain
 */
public record AccessConfig(
        Optional<AccessMode> mode, boolean anonymousReads, boolean plain, int tokensMax, Optional<TlsFiles> tls) {

    static AccessConfig of(Settings settings) {
        Optional<AccessMode> mode = settings.optional("access.mode")
                .map(text -> Stream.of(AccessMode.values())
                        .filter(each -> each.toString().equals(text))
                        .findFirst()
                        .orElseThrow(() -> new InvalidConfig("access.mode", text, "open and tokens are legal")));
        String anonymous = settings.text("access.anonymous");
        if (!anonymous.equals("none") && !anonymous.equals("read")) {
            throw new InvalidConfig("access.anonymous", anonymous, "none and read are legal");
        }
        return new AccessConfig(
                mode,
                anonymous.equals("read"),
                settings.isTrue("access.plain"),
                settings.count("access.tokens"),
                tls(settings));
    }

    private static Optional<TlsFiles> tls(Settings settings) {
        Optional<Path> certificate = path(settings, "tls.cert");
        Optional<Path> key = path(settings, "tls.key");
        Optional<Path> clients = path(settings, "tls.client-ca");
        if (certificate.isPresent() != key.isPresent()) {
            String missing = certificate.isPresent() ? "tls.key" : "tls.cert";
            throw new InvalidConfig(missing, "", "tls.cert and tls.key are given together, or neither is");
        }
        if (clients.isPresent() && certificate.isEmpty()) {
            throw new InvalidConfig(
                    "tls.client-ca", clients.get().toString(), "tls.cert and tls.key are needed with it");
        }
        return certificate.map(file -> new TlsFiles(file, key.orElseThrow(), clients));
    }

    private static Optional<Path> path(Settings settings, String name) {
        try {
            return settings.optional(name).map(Path::of);
        } catch (InvalidPathException e) {
            throw new InvalidConfig(name, settings.text(name), e.getReason());
        }
    }

    /**
     * Whether calls at an address need tokens.
     *
     * @param setting names the address, for people
     * @throws InvalidConfig where others than this machine reach the address and nothing is said about who may call
     */
    AccessMode modeAt(String setting, ListenAddress address) {
        InetAddress bound = address.socketAddress().getAddress();
        boolean local = bound != null && bound.isLoopbackAddress();
        AccessMode here = mode.orElse(local ? AccessMode.OPEN : AccessMode.TOKENS);
        if (local || here == AccessMode.OPEN || tls.isPresent() || plain) {
            return here;
        }
        throw new InvalidConfig(
                setting,
                address.toString(),
                "other machines reach this address, so either set tls.cert and tls.key (calls then need tokens:"
                        + " 'tagbahn token bootstrap' makes the first), or access.plain=true where something else"
                        + " encrypts, or access.mode=open, which lets whoever reaches it read and change everything");
    }
}
