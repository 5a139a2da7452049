// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import java.util.List;

/**
 * A page of the cluster's entries, ordered by their UTF-8 bytes.
 *
 * @param more whether more entries follow
 * @param degraded whether some may be missing
 */
public record EntryPage(List<String> entries, boolean more, boolean degraded) {}
