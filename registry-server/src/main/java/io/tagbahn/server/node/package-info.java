// SPDX-License-Identifier: Apache-2.0
/**
 * The composition root of a node. {@link io.tagbahn.server.node.Node} starts and stops the components in order, as
 * configured by {@link io.tagbahn.server.node.NodeConfig}.
 */
@NullMarked
package io.tagbahn.server.node;

import org.jspecify.annotations.NullMarked;
