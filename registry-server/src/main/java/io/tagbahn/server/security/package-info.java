// SPDX-License-Identifier: Apache-2.0
/**
 * Transport security: gossip encryption, mutual TLS between nodes, TLS for clients, and key generation and rotation.
 *
 * <p>A single shared secret would be simpler than certificates, but would put the CA's key on every node. A joining node
 * does not verify its seed's public certificate: it learns only an address there, and the cluster keys authenticate what
 * follows.
 */
@NullMarked
package io.tagbahn.server.security;

import org.jspecify.annotations.NullMarked;
