// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.load;

import java.util.Arrays;
import java.util.Optional;

/** An operation of the load benchmark. */
public enum Operation {
    /** Looks up instances by tag. */
    TAG_DISCOVER("tagDiscover"),
    /** Looks up a service's instances. */
    DISCOVER("discover"),
    /** Registers or replaces a tagged instance. */
    REGISTER("register"),
    /** Renews an instance's lease. */
    HEARTBEAT("heartbeat"),
    /** Lists the first page of entries. */
    SERVICE_NAMES("serviceNames");

    private final String method;

    Operation(String method) {
        this.method = method;
    }

    /** The name used on the command line and in reports. */
    public String method() {
        return method;
    }

    public static Optional<Operation> named(String method) {
        return Arrays.stream(values())
                .filter(each -> each.method.equals(method))
                .findFirst();
    }
}
