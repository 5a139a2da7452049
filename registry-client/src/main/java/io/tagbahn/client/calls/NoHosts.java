// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.annotation.Internal;

/** No available host qualifies for the call. */
public final class NoHosts extends CallFailure {

    /** @hidden */
    @Internal
    public NoHosts(String message) {
        super(message, null);
    }
}
