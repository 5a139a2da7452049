// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.annotation.Internal;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Base class of the failures of a {@link Caller}, with one subtype for each way an application might react. These are
 * expected outcomes, not bugs, so they have a stack trace only if a blocking call throws them.
 */
public abstract sealed class CallFailure extends RuntimeException implements Cloneable
        permits CallFailed, CallOutcomeUnknown, CallRejected, DeadlineExceeded, HostRejected, NoHosts, NotSent {

    CallFailure(String message, @Nullable Throwable cause) {
        super(message, cause, false, true);
    }

    /** Records nothing, so that creating a failure stays cheap. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }

    /**
     * Returns a copy with the current thread's stack trace, for a blocking method to throw. It is a copy because several
     * calls can share one failure.
     *
     * @hidden
     */
    @Internal
    public final CallFailure withCurrentStack() {
        try {
            CallFailure copy = (CallFailure) clone();
            StackTraceElement[] stack = new Throwable().getStackTrace();
            copy.setStackTrace(Arrays.stream(stack).skip(1).toArray(StackTraceElement[]::new));
            return copy;
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("the class is cloneable", e);
        }
    }
}
