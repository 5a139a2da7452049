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
            end.waitsBefore = call;
            call.waitsAfter = end;
        }
        last = call;
    }

    void remove(PendingCall<?> call) {
        PendingCall<?> ahead = call.waitsAfter;
        PendingCall<?> behind = call.waitsBefore;
        if (ahead == null) {
            first = behind;
        } else {
            ahead.waitsBefore = behind;
        }
        if (behind == null) {
            last = ahead;
        } else {
            behind.waitsAfter = ahead;
        }
        call.waitsAfter = null;
        call.waitsBefore = null;
    }
}
