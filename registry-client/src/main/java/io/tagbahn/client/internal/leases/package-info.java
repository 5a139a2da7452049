// SPDX-License-Identifier: Apache-2.0
/** Registrations and their heartbeats. Not for use by applications. */
@NullMarked
package io.tagbahn.client.internal.leases;

import org.jspecify.annotations.NullMarked;
