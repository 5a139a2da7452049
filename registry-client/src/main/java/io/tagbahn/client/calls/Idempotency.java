// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

/** Declares whether a call can safely be executed twice, which determines when it is retried. */
public enum Idempotency {
    /** Executing the call twice has the same effect as once. It may be retried even if its outcome is unknown. */
    IDEMPOTENT,
    /** The call is retried only if the host certainly did not execute it: it was not sent, or was rejected. */
    NOT_IDEMPOTENT
}
