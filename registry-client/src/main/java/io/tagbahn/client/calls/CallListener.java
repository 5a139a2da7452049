// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

/**
 * Receives the events of a {@link Caller}. The events of a call ({@code Retried}, {@code BudgetSpent} and {@code Rejected})
 * are reported on the thread of that call, so a slow listener delays it. The events of hosts are reported in order on another
 * thread, and delay nothing. Exceptions are logged and otherwise ignored.
 */
@FunctionalInterface
public interface CallListener {

    /** A listener that ignores all events. */
    CallListener NONE = event -> {};

    void on(CallEvent event);
}
