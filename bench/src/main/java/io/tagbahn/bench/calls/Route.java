// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import java.util.Locale;

/** The policy that selects an instance of the pipeline's next stage. */
public enum Route {
    /** A random instance. */
    RANDOM,
    /** Always the instance in the same zone, regardless of its state. */
    NEAREST,
    /** The router's default: the nearest instance that has capacity. */
    NEAR;

    /** The name used in reports and in paths. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
