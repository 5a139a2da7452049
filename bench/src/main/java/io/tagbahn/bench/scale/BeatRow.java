// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.scale;

/**
 * What it takes to keep instances alive that are renewed every ten seconds.
 *
 * @param leasesPerCall 0 where there were no heartbeats: what the nodes take anyway
 * @param connections to each node
 * @param callsPerSecond to all nodes
 * @param cpuPercent of one core, of all nodes together
 * @param cpuPercentMost of one core, of the node that takes most
 * @param echoCpuPercent of one core, of as many echoes together that get the same calls; 0 without heartbeats
 * @param errors calls that failed
 */
public record BeatRow(
        Setup setup,
        int leasesPerCall,
        int connections,
        double callsPerSecond,
        double cpuPercent,
        double cpuPercentMost,
        double echoCpuPercent,
        double p99Micros,
        long errors) {}
