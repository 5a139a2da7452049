// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The overrides of one instance id.
 *
 * @param service empty if it is unknown
 * @param reason the reasons for the status and for the weight, joined if they differ
 * @param registered whether an instance has the id now
 * @hidden
 */
@Internal
public record ListedOverride(
        InstanceId id,
        Optional<String> service,
        Optional<InstanceStatus> status,
        OptionalInt weight,
        Optional<String> reason,
        boolean registered) {}
