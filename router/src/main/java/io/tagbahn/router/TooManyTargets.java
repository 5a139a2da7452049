// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

/** The router already watches as many targets as it may, so it cannot serve a new one. */
public final class TooManyTargets extends RuntimeException {

    TooManyTargets(String message) {
        super(message, null, false, false);
    }
}
