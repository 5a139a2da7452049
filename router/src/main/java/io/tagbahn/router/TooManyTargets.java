// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

/** The router already watches as many targets as it may, so it cannot serve a new one. */
public final class TooManyTargets extends RuntimeException {

    TooManyTargets(int max) {
        super("the router already watches " + max + " targets; add a route for this one", null, false, false);
    }
}
