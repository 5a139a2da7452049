// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.tagbahn.net.LoopTimes;
import io.tagbahn.net.UnsentResponses;
import java.util.Optional;
import org.apache.thrift.TSerializable;

/**
 * Admission control: decides whether the server starts a call, before its arguments are decoded.
 *
 * <p>Shedding a call costs only reading its method name and writing a pre-encoded response.
 */
@FunctionalInterface
public interface AdmissionHook {

    /** Creates the admission state of one event loop. Called once per loop, on its thread. */
    PerLoop forLoop(LoopTimes times);

    /** Returns the limit on the responses that clients have not read. Called once per server. */
    default UnsentResponses unsentResponses() {
        return UnsentResponses.unlimited();
    }

    /** Returns true if the method is a watch, whose large response waits for room among the {@link UnsentResponses}. */
    default boolean isWatch(String method) {
        return false;
    }

    /** Returns what replaces a large response for which there is no room, or empty to send it anyway, as for a write. */
    default Optional<? extends TSerializable> noRoomResponse(String method) {
        return Optional.empty();
    }

    /** Returns a hook that admits every call. */
    static AdmissionHook open() {
        return times -> PerLoop.OPEN;
    }

    /** Admission control for one event loop. Confined to that loop's thread. */
    interface PerLoop {

        /** Admits every call. */
        PerLoop OPEN = (method, waitedNanos, nowNanos) -> Optional.empty();

        /**
         * Returns the response for a call that is shed, or empty to admit the call.
         *
         * @param method the method name in the request, which the server may not implement
         * @param waitedNanos upper bound on how long the call has waited to be read and started
         * @param nowNanos the time on the event loops' ticker
         */
        Optional<? extends TSerializable> reject(String method, long waitedNanos, long nowNanos);

        /**
         * Returns the response for a large request for which there is no memory. Empty exempts the method: its requests are
         * neither counted nor rejected.
         */
        default Optional<? extends TSerializable> outOfMemoryResponse(String method) {
            return Optional.empty();
        }

        /**
         * Reports that an admitted call did not complete immediately and now waits for something other than this loop.
         */
        default void onWait(String method) {}

        /** Reports that such a call has completed, and how long it took. */
        default void onComplete(String method, long tookNanos) {}
    }
}
