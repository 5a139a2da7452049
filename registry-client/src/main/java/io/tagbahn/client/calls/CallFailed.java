// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.text.Causes;
import org.jspecify.annotations.Nullable;

/**
 * The host returned an error, or the call failed before it was sent. The cause is the exception that the call's
 * function threw.
 */
public final class CallFailed extends CallFailure {

    CallFailed(Throwable cause) {
        this(Causes.describe(cause), cause);
    }

    CallFailed(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
