// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

/** Receives the events of a {@link Caller}. It runs on the thread that caused the event and must not block. */
@FunctionalInterface
public interface CallListener {

    /** A listener that ignores all events. */
    CallListener NONE = event -> {};

    void on(CallEvent event);
}
