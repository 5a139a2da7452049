// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.ServiceSummary;
import java.util.List;
import java.util.OptionalInt;

/**
 * One node's instance counts over a range of buckets. A service may appear on several pages.
 *
 * @param nextBucket the first bucket of the next page; empty on the last
 */
public record CountPage(ReplicaStatus node, List<ServiceSummary> services, OptionalInt nextBucket) {

    public CountPage {
        services = List.copyOf(services);
    }
}
