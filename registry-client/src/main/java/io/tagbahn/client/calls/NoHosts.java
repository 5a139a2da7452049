// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.annotation.Internal;

/** The target has no available host, or the first host list did not arrive within the deadline. */
public final class NoHosts extends CallFailure {

    /** @hidden */
    @Internal
    public NoHosts(String message) {
        super(message, null);
    }
}
