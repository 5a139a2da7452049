// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/**
 * A failed registry call. There is one subtype for each decision that a caller can make: fix the request, try
 * elsewhere, wait, stop, or treat the outcome as unknown.
 *
 * <p>Each API maps every subtype to its protocol in one place. These exceptions have no stack trace: they are
 * responses, they are thrown on hot paths, and their origin is of no use to the caller.
 */
public abstract sealed class RegistryException extends RuntimeException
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

    RegistryException(String message) {
        super(message, null, false, false);
    }

    RegistryException(String message, Throwable cause) {
        super(message, cause, false, false);
    }
}
