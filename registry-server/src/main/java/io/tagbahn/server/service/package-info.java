// SPDX-License-Identifier: Apache-2.0
/**
 * The node's operations, independent of protocol. Every request passes {@link RequestGuard} for authorization and its
 * deadline.
 */
@NullMarked
package io.tagbahn.server.service;

import org.jspecify.annotations.NullMarked;
