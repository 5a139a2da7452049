// SPDX-License-Identifier: Apache-2.0
/** Consul's service discovery API, served from the {@link io.tagbahn.server.service.RegistryMirror}. */
@NullMarked
package io.tagbahn.server.edge.consul;

import org.jspecify.annotations.NullMarked;
