// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.census;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.ServiceSummary;
import java.util.List;

/**
 * The services of a namespace, in no particular order.
 *
 * @param lost the instances whose leases have expired recently
 */
public record ServiceList(List<ServiceSummary> services, List<LostInstance> lost, DegradedReason degradedReason) {}
