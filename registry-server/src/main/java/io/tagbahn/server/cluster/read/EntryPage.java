// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import java.util.List;

/**
 * A page of the cluster's entries, ordered by their UTF-8 bytes.
 *
 * @param more whether more entries follow
 */
public record EntryPage(List<String> entries, boolean more, DegradedReason degradedReason) implements Degradable {}
