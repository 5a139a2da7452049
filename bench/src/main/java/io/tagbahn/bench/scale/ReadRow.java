// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.scale;

/**
 * The cost of a repeated read while registrations are running. The costs include those of the registrations.
 *
 * @param connections to all nodes together, each with one read in flight
 * @param cpuMicros total CPU of all nodes per read
 * @param messages inter-node messages per read
 * @param hitShare the share of the reads of other nodes' data that a cache answered; 0 if there were none
 * @param errors failed reads and registrations
 */
public record ReadRow(
        int nodes,
        int connections,
        RepeatedRead read,
        double readsPerSecond,
        double cpuMicros,
        double messages,
        double hitShare,
        long errors) {

    ReadRow withErrors(long count) {
        return new ReadRow(nodes, connections, read, readsPerSecond, cpuMicros, messages, hitShare, count);
    }
}
