// SPDX-License-Identifier: Apache-2.0
/**
 * The in-memory store of a node: registrations, the postings derived from them, leases, tombstones and status
 * overrides.
 *
 * <p>An <em>entry</em> is a tag or a service name, and its <em>posting</em> lists the instances that have it. The
 * <em>homes</em> of an instance store its full record and lease; the <em>owners</em> of an entry store its posting. A
 * heartbeat, a status change or a re-registration with the same tags touches no posting.
 *
 * <p>This package is a pure core without I/O, clocks or threads. A single writer passes the time in; any number of
 * threads read without locks.
 */
@NullMarked
package io.tagbahn.server.store;

import org.jspecify.annotations.NullMarked;
