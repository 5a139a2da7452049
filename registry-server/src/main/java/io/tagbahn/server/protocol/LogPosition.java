// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/**
 * A position in a node's change log.
 *
 * @param epoch identifies the log; it changes on restart
 * @param next the sequence number of the first unread change
 */
public record LogPosition(long epoch, long next) {}
