// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

/**
 * The caller of a watch.
 *
 * @param name the name that the caller gave, or else its address
 * @param tokenId the id of its token, or that which stands for a caller without one
 */
public record Watcher(String name, String tokenId) {

    public static final Watcher UNKNOWN = new Watcher("unknown", "unknown");
}
