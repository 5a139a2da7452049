// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/**
 * Identifies one generation of an instance's registration.
 *
 * @param generation the generation, or 0 for the current one in calls that allow it
 */
public record LeaseRef(InstanceId instanceId, long generation) {}
