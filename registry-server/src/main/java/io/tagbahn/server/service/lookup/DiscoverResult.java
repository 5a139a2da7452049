// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.server.store.InstanceView;
import java.util.List;

/** The live instances of a service. */
public record DiscoverResult(List<InstanceView> peers, DegradedReason degradedReason) implements Degradable {}
