// SPDX-License-Identifier: Apache-2.0
/**
 * The router's TChannel port, which stands in for Uber's Hyperbahn: it relays calls and serves the endpoints for
 * advertising and discovery.
 *
 * <p>All connections and calls are confined to one event loop, so a frame passes from one connection to another without
 * a lock or a thread switch.
 */
@NullMarked
package io.tagbahn.router.tchannel;

import org.jspecify.annotations.NullMarked;
