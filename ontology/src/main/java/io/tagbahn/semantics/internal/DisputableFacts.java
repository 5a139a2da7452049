// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal;

import java.util.List;
import java.util.Set;

/**
 * The shared statements that a query can read, and on which hosts can disagree.
 *
 * @param statements their tags
 * @param resources the IRIs of their subjects
 * @param isComplete false if the limit has left out some resources
 */
public record DisputableFacts(Set<String> statements, List<String> resources, boolean isComplete) {

    static final DisputableFacts NONE = new DisputableFacts(Set.of(), List.of(), /* isComplete= */ true);
}
