// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

/** Where a call goes: to the caller's own target, or to the hosts that the values of the call select. */
interface Destination {

    CallTarget target();

    /** Returns the hosts. A call asks only once it has passed the bulkhead, because new values start a query. */
    HostRoster rosterUntil(long deadlineNanos);
}
