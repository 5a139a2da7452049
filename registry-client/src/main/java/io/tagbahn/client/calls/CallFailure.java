// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import org.jspecify.annotations.Nullable;

/**
 * Base class of the failures of a {@link Caller}, with one subtype for each way an application might react. These are
 * expected outcomes, not bugs, so they carry no stack trace.
 */
public abstract sealed class CallFailure extends RuntimeException
        permits CallFailed, CallOutcomeUnknown, CallRejected, DeadlineExceeded, HostRejected, NoHosts, NotSent {

    CallFailure(String message, @Nullable Throwable cause) {
        super(message, cause, false, false);
    }
}
