// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.annotation.Internal;

/** The deadline passed before the call was sent, or its hosts were not selected in time. No host received it. */
public final class DeadlineExceeded extends CallFailure {

    /** @hidden */
    @Internal
    public DeadlineExceeded(String message) {
        super(message, null);
    }
}
