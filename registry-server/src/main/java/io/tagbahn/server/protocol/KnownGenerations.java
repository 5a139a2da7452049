// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/**
 * The highest generations of an instance that a node knows, leased or persistent; 0 if there is none.
 *
 * @param registered the highest that was registered
 * @param removed the highest that was deregistered
 */
public record KnownGenerations(long registered, long removed) {

    public static final KnownGenerations NONE = new KnownGenerations(0, 0);

    public long newest() {
        return Math.max(registered, removed);
    }

    public KnownGenerations union(KnownGenerations other) {
        return new KnownGenerations(Math.max(registered, other.registered), Math.max(removed, other.removed));
    }
}
