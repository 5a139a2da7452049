// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.annotation.Internal;
import io.tagbahn.text.Causes;
import org.jspecify.annotations.Nullable;

/**
 * The host returned an error, or the call failed before it was sent. The cause is the exception that the call's
 * function threw.
 */
public final class CallFailed extends CallFailure {

    /** @hidden */
    @Internal
    public CallFailed(Throwable cause) {
        this(Causes.describe(cause), cause);
    }

    /** @hidden */
    @Internal
    public CallFailed(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
