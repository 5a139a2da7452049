// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.HeartbeatResult;

/** A home's response to heartbeats. */
public record RenewResponse(ReplicaStatus node, HeartbeatResult result) {}
