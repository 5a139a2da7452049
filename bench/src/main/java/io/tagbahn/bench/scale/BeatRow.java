// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.scale;

/**
 * The cost of renewing every instance's lease every ten seconds.
 *
 * @param leasesPerCall 0 for the idle baseline without heartbeats
 * @param connections connections per node
 * @param callsPerSecond total across all nodes
 * @param cpuPercent total CPU of all nodes, in percent of one core
 * @param cpuPercentMost CPU of the busiest node, in percent of one core
 * @param echoCpuPercent total CPU of as many echo servers under the same calls; 0 without heartbeats
 * @param errors failed calls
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
