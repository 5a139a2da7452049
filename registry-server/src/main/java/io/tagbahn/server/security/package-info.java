// SPDX-License-Identifier: Apache-2.0
/**
 * Transport security: gossip encryption, mutual TLS between nodes, TLS for clients, and key generation and rotation.
 */
@NullMarked
package io.tagbahn.server.security;

import org.jspecify.annotations.NullMarked;
