// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.internal.calls.CallerRuntime;

/** Lets the tests of the engine wrap and unwrap a caller. */
public final class TestCallers {

    private TestCallers() {}

    public static Caller of(CallerRuntime runtime) {
        return new Caller(runtime);
    }

    public static CallerRuntime runtimeOf(Caller caller) {
        return caller.runtime();
    }
}
