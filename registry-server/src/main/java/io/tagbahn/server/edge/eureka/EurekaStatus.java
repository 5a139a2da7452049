// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import java.util.Arrays;
import java.util.Optional;

/** Eureka's statuses, in the alphabetical order that its registry hash needs. Only UP receives calls. */
enum EurekaStatus {
    DOWN,
    OUT_OF_SERVICE,
    STARTING,
    UNKNOWN,
    UP;

    /** Starts the reason of an override that was set through this API. The status follows. */
    private static final String REASON = "Eureka status ";

    static Optional<EurekaStatus> find(String text) {
        return Arrays.stream(values())
                .filter(status -> status.name().equalsIgnoreCase(text))
                .findFirst();
    }

    /** Reads a status in a registration. As in Eureka, one that is not defined is UNKNOWN. */
    static EurekaStatus reported(String text) {
        return find(text).orElse(UNKNOWN);
    }

    /** Reads the status that an operator sets, which Eureka also refuses if it is not defined. */
    static EurekaStatus parse(String field, String text) {
        return find(text)
                .orElseThrow(
                        () -> new InvalidArgument(field, "must be one of UP, DOWN, STARTING, OUT_OF_SERVICE, UNKNOWN"));
    }

    /** Returns the status that the reason of an override names, if it was set through this API. */
    static Optional<EurekaStatus> ofReason(String reason) {
        return reason.startsWith(REASON) ? find(reason.substring(REASON.length())) : Optional.empty();
    }

    /** Returns the reason of an override with this status. UP clears an override, and has none. */
    Optional<String> reason() {
        return this == UP ? Optional.empty() : Optional.of(REASON + name());
    }

    InstanceStatus toNative() {
        return this == UP ? InstanceStatus.UP : InstanceStatus.OUT_OF_SERVICE;
    }
}
