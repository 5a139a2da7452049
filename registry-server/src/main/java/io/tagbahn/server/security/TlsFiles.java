// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The TLS files for a node's client-facing ports.
 *
 * @param certificate the PEM certificate chain, leaf first
 * @param key the unencrypted private key, as PEM
 * @param clientAuthorities CAs for client certificates; if present, clients must present a certificate (mutual TLS)
 */
public record TlsFiles(Path certificate, Path key, Optional<Path> clientAuthorities) {

    List<Path> all() {
        List<Path> all = new ArrayList<>(List.of(certificate, key));
        clientAuthorities.ifPresent(all::add);
        return all;
    }
}
