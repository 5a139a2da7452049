// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.scale;

/**
 * The estimated cost of a call in a cluster too large to run locally.
 *
 * @param messages computed from placement on a ring of that size
 * @param messageBytes extrapolated from the measured cost per message and tag
 * @param cpuMicros extrapolated in the same way
 */
public record EstimateRow(
        int nodes,
        int replicas,
        int tagsPerInstance,
        ScaleOperation operation,
        double messages,
        double messageBytes,
        double cpuMicros) {}
