// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import org.jspecify.annotations.Nullable;

/** The calls that wait to be written to a connection, as an intrusive FIFO list with constant-time removal. */
final class WaitingCalls {

    private @Nullable PendingCall<?> first;
    private @Nullable PendingCall<?> last;

    boolean isEmpty() {
        return first == null;
    }

    @Nullable
    PendingCall<?> first() {
        return first;
    }

    void add(PendingCall<?> call) {
        PendingCall<?> end = last;
        if (end == null) {
            first = call;
        } else {
            end.nextWaiting = call;
            call.previousWaiting = end;
        }
        last = call;
    }

    void addFirst(PendingCall<?> call) {
        PendingCall<?> start = first;
        if (start == null) {
            last = call;
        } else {
            start.previousWaiting = call;
            call.nextWaiting = start;
        }
        first = call;
    }

    void remove(PendingCall<?> call) {
        PendingCall<?> previous = call.previousWaiting;
        PendingCall<?> next = call.nextWaiting;
        if (previous == null) {
            first = next;
        } else {
            previous.nextWaiting = next;
        }
        if (next == null) {
            last = previous;
        } else {
            next.previousWaiting = previous;
        }
        call.previousWaiting = null;
        call.nextWaiting = null;
    }
}
