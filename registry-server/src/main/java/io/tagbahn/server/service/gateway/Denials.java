// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.Principal;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Counts unauthorized requests by reason. Thread-safe. */
public final class Denials {

    private final Map<Unauthorized.Reason, LongAdder> counts = new EnumMap<>(Unauthorized.Reason.class);

    Denials() {
        for (Unauthorized.Reason reason : Unauthorized.Reason.values()) {
            counts.put(reason, new LongAdder());
        }
    }

    /** Runs a check and counts it if it denies the caller. */
    Principal counting(Supplier<Principal> check) {
        try {
            return check.get();
        } catch (Unauthorized e) {
            count(e.reason());
            throw e;
        }
    }

    void count(Unauthorized.Reason reason) {
        LongAdder of = counts.get(reason);
        if (of != null) {
            of.increment();
        }
    }

    public long of(Unauthorized.Reason reason) {
        LongAdder of = counts.get(reason);
        return of == null ? 0 : of.sum();
    }
}
