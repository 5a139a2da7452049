// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.server.store.InstanceView;
import java.util.List;
import java.util.Set;

/**
 * The result of a lookup across the cluster.
 *
 * @param peers the instances under each entry, in request order
 * @param degraded whether some of it may be incomplete or stale
 * @param answered whether at least one entry got a complete response; if not, the result says nothing
 * @param by the nodes that supplied the result
 */
public record LookupResult(List<List<InstanceView>> peers, boolean degraded, boolean answered, Set<String> by) {}
