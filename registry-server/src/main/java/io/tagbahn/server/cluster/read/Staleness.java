// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.server.cluster.ClusterConfig;
import java.time.Duration;

/**
 * How current a {@link RecordMirror} is.
 *
 * @param lag how far it may be behind a majority, or zero if that is at most {@link ClusterConfig#STALE_READ_MAX}
 * @param hasMajority whether a majority responded to the last attempt to catch up
 */
public record Staleness(Duration lag, boolean hasMajority) {}
