// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

/**
 * Limits on the watches of one node.
 *
 * @param targetsMax maximum distinct watched queries; further ones are rejected
 * @param bytesMax memory limit for queries and cached results; beyond it, new queries are rejected and results are not
 *     cached
 * @param readersMax maximum waiting long polls; further ones are rejected
 * @param changesMax maximum entry additions and removals retained for catalog readers
 * @param changeBytesMax memory limit for those changes
 */
public record WatchTerms(int targetsMax, long bytesMax, int readersMax, int changesMax, long changeBytesMax) {

    public WatchTerms {
        atLeastOne("targetsMax", targetsMax);
        atLeastOne("bytesMax", bytesMax);
        atLeastOne("readersMax", readersMax);
        atLeastOne("changesMax", changesMax);
        atLeastOne("changeBytesMax", changeBytesMax);
    }

    private static void atLeastOne(String name, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " must be at least 1, got " + value);
        }
    }
}
