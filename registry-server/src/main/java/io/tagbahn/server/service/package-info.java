// SPDX-License-Identifier: Apache-2.0
/**
 * The node's operations, independent of protocol, with one subpackage for each feature. Every request passes {@link
 * io.tagbahn.server.service.gateway.RequestGuard} for authorization and its deadline.
 */
@NullMarked
package io.tagbahn.server.service;

import org.jspecify.annotations.NullMarked;
