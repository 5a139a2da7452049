// SPDX-License-Identifier: Apache-2.0
/** This node's view of the cluster: members, their stages and the rings. */
@NullMarked
package io.tagbahn.server.cluster.view;

import org.jspecify.annotations.NullMarked;
