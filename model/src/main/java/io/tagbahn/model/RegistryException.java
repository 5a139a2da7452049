// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A failed registry call. There is one subtype for each decision that a caller can make: fix the request, try
 * elsewhere, wait, stop, or treat the outcome as unknown.
 *
 * <p>Each API maps every subtype to its protocol in one place. These exceptions are created without a stack trace,
 * because they are responses and are thrown on hot paths. A blocking method of the client adds that of its caller.
 */
public abstract sealed class RegistryException extends RuntimeException implements Cloneable
        permits InvalidArgument,
                InvalidServiceName,
                NoPeersAvailable,
                NotFound,
                NotReady,
                OutcomeUnknown,
                Overloaded,
                RegistryFault,
                StaleGeneration,
                Unauthorized,
                Unreachable {

    /** Assigned only to a new copy. */
    private Set<ErrorCause> causes = Set.of();

    RegistryException(String message) {
        super(redact(message), null, false, true);
    }

    RegistryException(String message, Throwable cause) {
        super(redact(message), cause, false, true);
    }

    /** A message may quote any input, and is logged and sent to callers. */
    private static @Nullable String redact(@Nullable String message) {
        return message == null ? null : Secrets.redact(message);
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
    public final RegistryException withCurrentStack() {
        RegistryException copy = copy();
        StackTraceElement[] stack = new Throwable().getStackTrace();
        copy.setStackTrace(Arrays.stream(stack).skip(1).toArray(StackTraceElement[]::new));
        return copy;
    }

    /**
     * Returns a copy that also has this cause.
     *
     * @hidden
     */
    @Internal
    public final RegistryException dueTo(ErrorCause cause) {
        RegistryException copy = copy();
        copy.causes = EnumSet.of(cause);
        copy.causes.addAll(causes);
        return copy;
    }

    /**
     * Returns a copy that also has the causes of an error whose message this one quotes.
     *
     * @hidden
     */
    @Internal
    public final RegistryException withCausesOf(RegistryException quoted) {
        RegistryException copy = copy();
        copy.causes = EnumSet.allOf(ErrorCause.class);
        copy.causes.removeIf(cause -> !causes.contains(cause) && !quoted.isDueTo(cause));
        return copy;
    }

    /**
     * Returns whether this error, or one that it wraps, has a cause.
     *
     * @hidden
     */
    @Internal
    public final boolean isDueTo(ErrorCause cause) {
        return causes.contains(cause) || (getCause() instanceof RegistryException wrapped && wrapped.isDueTo(cause));
    }

    private RegistryException copy() {
        try {
            return (RegistryException) clone();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("the class is cloneable", e);
        }
    }
}
