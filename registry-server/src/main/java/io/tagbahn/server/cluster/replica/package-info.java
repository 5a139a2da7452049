// SPDX-License-Identifier: Apache-2.0
/** Access to replicas: the local store, and the other nodes. */
@NullMarked
package io.tagbahn.server.cluster.replica;

import org.jspecify.annotations.NullMarked;
