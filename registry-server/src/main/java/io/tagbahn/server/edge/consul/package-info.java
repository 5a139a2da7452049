// SPDX-License-Identifier: Apache-2.0
/**
 * Consul's service discovery API, served from the {@link io.tagbahn.server.service.gateway.RegistryMirror}.
 *
 * <p>A parameter, header or field that Consul defines is honoured or refused. As in Consul, unknown parameters are
 * ignored, and a duration without a unit counts nanoseconds. A node that cannot vouch for its copy within 30 s answers
 * 500, never a partial list.
 *
 * <p>If a caller at a new address registers an existing id with the same service, address and port, the instance moves
 * to the new node and keeps its instance id and health. An id that the caller's node lacks is looked up on other nodes
 * if it is unique, unless it is a default id such as the service's name.
 *
 * <p>Checks in {@code catalog/register} keep the given status; their definition is stored but not run. A minority of the
 * nodes expires no TTL and deregisters nothing.
 */
@NullMarked
package io.tagbahn.server.edge.consul;

import org.jspecify.annotations.NullMarked;
