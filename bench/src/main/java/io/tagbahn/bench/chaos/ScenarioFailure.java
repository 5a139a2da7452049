// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

/** A scenario cannot continue, for example because a node did not start. */
final class ScenarioFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    ScenarioFailure(String message) {
        super(message);
    }

    ScenarioFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
