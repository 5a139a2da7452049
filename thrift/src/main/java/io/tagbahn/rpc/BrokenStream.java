// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

/** The byte stream cannot be decoded any further, so the connection must be closed. */
public final class BrokenStream extends Exception {

    private final CloseReason reason;

    BrokenStream(CloseReason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    CloseReason reason() {
        return reason;
    }
}
