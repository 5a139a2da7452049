// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

/**
 * The facts about a node that are fixed at startup.
 *
 * @param version the Tagbahn version
 * @param startedNanos the ticker's value at startup
 * @param replicas the replication factor (k)
 */
public record NodeInfo(String id, String version, long startedNanos, int replicas) {}
