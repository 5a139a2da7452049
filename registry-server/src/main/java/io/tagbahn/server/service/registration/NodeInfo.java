// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.registration;

import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The identity and configuration of a node, as its status reports them.
 *
 * @param version the Tagbahn version
 * @param startedNanos the ticker's value at startup
 * @param replicas the replication factor (k) in use; the number of nodes if all own everything
 * @param clusterId supplies the cluster id, once there is one
 */
public record NodeInfo(
        String id, String version, long startedNanos, IntSupplier replicas, Supplier<Optional<String>> clusterId) {}
