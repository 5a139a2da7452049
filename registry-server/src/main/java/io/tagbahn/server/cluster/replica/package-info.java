// SPDX-License-Identifier: Apache-2.0
/** Access to replicas: the local store, and one connection to each other node that serves all roles. */
@NullMarked
package io.tagbahn.server.cluster.replica;

import org.jspecify.annotations.NullMarked;
