// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.server.store.InstanceView;
import java.util.List;
import java.util.Map;

/**
 * The live instances of each requested tag, keyed by the spelling used in the request.
 *
 * @param peers in request order; tags without a live instance are omitted
 */
public record PeersByTag(Map<String, List<InstanceView>> peers, DegradedReason degradedReason) implements Degradable {}
