// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.scale;

/**
 * The cost of one call.
 *
 * @param p50Micros median latency of sequential calls, sent to the nodes in turn
 * @param cpuMicros total CPU of all nodes per call, under concurrent load
 * @param messages inter-node messages per call
 * @param messagesExpected the number that ring placement predicts
 * @param messageBytes bytes received from other nodes per call, including background traffic
 * @param errors failed calls
 */
public record CostRow(
        Setup setup,
        ScaleOperation operation,
        double p50Micros,
        double p99Micros,
        double cpuMicros,
        double messages,
        double messagesExpected,
        double messageBytes,
        long errors) {}
