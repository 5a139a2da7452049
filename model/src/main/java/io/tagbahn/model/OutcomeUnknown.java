// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/**
 * The call was sent but no response arrived, so it may or may not have been executed.
 *
 * <p>Retry only idempotent calls. All registry calls are idempotent.
 */
public final class OutcomeUnknown extends RegistryException {

    public OutcomeUnknown(String message) {
        super(message);
    }

    public OutcomeUnknown(String message, Throwable cause) {
        super(message, cause);
    }
}
