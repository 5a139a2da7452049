// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.model.Instance;
import java.util.Map;

/**
 * What a balancer needs to keep calls from a service that has taken the address of an instance.
 *
 * @param instances the resolved instances and their backups, by id
 */
record Refusals(RefusedHosts hosts, Map<String, Instance> instances) {
    static final Refusals NONE = new Refusals(RefusedHosts.NONE, Map.of());
}
