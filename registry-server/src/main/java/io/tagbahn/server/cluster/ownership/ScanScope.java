// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.server.protocol.ReplicaStatus;
import java.util.function.Predicate;

/**
 * What a scan of all entries on this node may report, taken at one moment before the scan.
 *
 * @param status to be sent with the result
 * @param reportable excludes leftovers from earlier rings, which may have missed deletions
 */
public record ScanScope(ReplicaStatus status, Coverage coverage, Predicate<String> reportable) {}
