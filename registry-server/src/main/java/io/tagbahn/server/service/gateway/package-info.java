// SPDX-License-Identifier: Apache-2.0
/**
 * The only way from a service to the node's data. {@link RequestGuard} authorizes a request, and the other classes apply the
 * caller's namespace and token limits.
 */
@NullMarked
package io.tagbahn.server.service.gateway;

import org.jspecify.annotations.NullMarked;
