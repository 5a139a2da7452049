// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;

/** A request to set or clear one part of an instance's {@link OperatorOverride}. */
public sealed interface OverrideChange permits WriteRequest.StatusChange, WeightChange {

    InstanceId id();

    String reason();

    /** Returns the name of the part, for messages. */
    String subject();

    /** Returns the part's new value, for messages. */
    String valueText();

    /** Returns an override that has this part only. */
    OperatorOverride at(long version);

    /** Returns false if the change clears its part. */
    boolean sets();
}
