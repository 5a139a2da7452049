// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;
import java.util.Optional;

/**
 * A page of service summaries. A service whose counts change between two pages may be skipped or repeated, unless the order is by name.
 *
 * @param total the number of matching services on all pages
 * @param counts the sum over the matching services on all pages
 * @param nextCursor empty on the last page
 */
public record ServicesPage(
        List<ServiceSummary> services,
        int total,
        InstanceCounts counts,
        Optional<String> nextCursor,
        DegradedReason degradedReason)
        implements Degradable {

    public ServicesPage {
        services = List.copyOf(services);
    }
}
