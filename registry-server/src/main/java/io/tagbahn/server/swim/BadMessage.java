// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

/** Signals a malformed message. Never escapes the codecs. */
final class BadMessage extends Exception {

    BadMessage(String reason) {
        // No stack trace, so that malformed input is cheap to reject.
        super(reason, null, false, false);
    }
}
