// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

/** The other side sent something that TChannel does not allow. Has no stack trace, because anyone can provoke it. */
public final class ProtocolViolation extends RuntimeException {

    public ProtocolViolation(String message) {
        super(message, null, false, false);
    }
}
