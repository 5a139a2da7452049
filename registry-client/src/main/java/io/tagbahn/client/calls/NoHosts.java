// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

/** The target has no available host, or the first host list did not arrive within the deadline. */
public final class NoHosts extends CallFailure {

    NoHosts(String message) {
        super(message, null);
    }
}
