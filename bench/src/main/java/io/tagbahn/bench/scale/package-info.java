// SPDX-License-Identifier: Apache-2.0
/**
 * The scale benchmark: the cost of registrations, heartbeats and lookups as tags, instances, nodes and replicas grow.
 */
@NullMarked
package io.tagbahn.bench.scale;

import org.jspecify.annotations.NullMarked;
