// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import org.jspecify.annotations.Nullable;

/** The call was sent and may or may not have been executed. Retry it only if it is idempotent. */
public final class CallOutcomeUnknown extends CallFailure {

    CallOutcomeUnknown(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
