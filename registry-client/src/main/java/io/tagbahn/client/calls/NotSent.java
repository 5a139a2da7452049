// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

/**
 * The call certainly did not reach a host. Throw this from the call's function to allow a retry on another host, even
 * if the call is not idempotent. A {@link Caller} throws it if it could reach no host, or if its selection has failed.
 */
public final class NotSent extends CallFailure {

    public NotSent(String message) {
        super(message, null);
    }

    public NotSent(String message, Throwable cause) {
        super(message, cause);
    }
}
