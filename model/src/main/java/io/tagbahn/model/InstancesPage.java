// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;
import java.util.Optional;

/**
 * A page of registered instances, in no particular order.
 *
 * @param nextCursor empty on the last page; other pages may be short or even empty
 */
public record InstancesPage(List<ListedInstance> instances, Optional<String> nextCursor, DegradedReason degradedReason)
        implements Degradable {

    public InstancesPage {
        instances = List.copyOf(instances);
    }
}
