// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

/** The deadline passed before the call was sent. No host received it. */
public final class DeadlineExceeded extends CallFailure {

    DeadlineExceeded(String message) {
        super(message, null);
    }
}
