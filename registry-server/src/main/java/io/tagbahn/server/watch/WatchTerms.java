// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

/**
 * How much a node does for those who wait for changes.
 *
 * @param targetsMax different questions that are watched; more are refused
 * @param bytesMax bytes of memory that these and their answers take; questions beyond it are refused, answers not kept
 * @param readersMax calls that wait; more are refused
 * @param changesMax comings and goings of entries that are kept for readers of the catalogue
 * @param changeBytesMax bytes of memory that these take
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
            throw new IllegalArgumentException(name + " " + value + " < 1");
        }
    }
}
