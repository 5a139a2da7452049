// SPDX-License-Identifier: Apache-2.0
/** Calls between nodes: the server side, the clients, and the mapping to the Thrift types of {@code peer.thrift}. */
@NullMarked
package io.tagbahn.server.edge.peer;

import org.jspecify.annotations.NullMarked;
