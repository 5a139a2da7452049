// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.time.Duration;

/**
 * How current a node's mirror of the registry is.
 *
 * @param lag how far it may be behind a majority, or zero if that is within the bound for stale reads
 * @param hasMajority whether a majority responded to the last attempt to catch up
 */
public record MirrorLag(Duration lag, boolean hasMajority) {}
