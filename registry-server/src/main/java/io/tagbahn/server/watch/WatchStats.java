// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

/**
 * What is watched at a node, in numbers.
 *
 * @param targets different questions
 * @param readers calls that wait for changes
 * @param bytes that questions and answers take
 */
public record WatchStats(int targets, int readers, long bytes) {

    public static final WatchStats NONE = new WatchStats(0, 0, 0);
}
