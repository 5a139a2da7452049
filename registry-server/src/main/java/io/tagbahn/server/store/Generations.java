// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.StaleGeneration;

/** Words the refusal of a write whose generation is not new. */
public final class Generations {

    private Generations() {}

    public static StaleGeneration stale(InstanceId id, long newest, long requested) {
        String reason = requested == newest
                ? ", which a different write or a deregistration has used; send a higher generation"
                : ", got " + requested;
        return new StaleGeneration("instance " + id + " is already at generation " + newest + reason, newest);
    }
}
