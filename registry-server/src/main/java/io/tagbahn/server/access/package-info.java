// SPDX-License-Identifier: Apache-2.0
/**
 * Authentication and authorization: tokens, their scopes and limits, and the permission that each request requires.
 * This package does no I/O, starts no threads and uses an injected clock.
 *
 * <p>The APIs only forward the token's text. The service layer checks a {@link Permission} for every request in
 * {@code RequestGuard}.
 *
 * <p>A token never changes except to be revoked, and revocation wins every merge, so replication needs no versions or
 * clocks.
 */
@NullMarked
package io.tagbahn.server.access;

import org.jspecify.annotations.NullMarked;
