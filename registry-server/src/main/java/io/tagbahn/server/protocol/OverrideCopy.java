// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;

/**
 * A status override, or its clearing, as it is sent to another node.
 *
 * @param absentMillis how long the sender has not heard of the instance being registered; 0 if it stores the instance
 */
public record OverrideCopy(InstanceId id, OperatorOverride override, long absentMillis) {}
