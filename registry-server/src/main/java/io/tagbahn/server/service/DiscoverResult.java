// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

import io.tagbahn.server.store.InstanceView;
import java.util.List;

/**
 * The live instances of a service.
 *
 * @param degraded true if the result may be incomplete or stale
 */
public record DiscoverResult(List<InstanceView> peers, boolean degraded) {}
