// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

/** A call was held up by one of this client's own limits, which says nothing about the health of the registry. */
public final class LocalLimit extends RuntimeException {

    LocalLimit(String message) {
        super(message, null, false, false);
    }
}
