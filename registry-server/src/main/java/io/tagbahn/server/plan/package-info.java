// SPDX-License-Identifier: Apache-2.0
/** The planner: turns a topology into a Docker stack file with node-affine routing. It does no I/O. */
@NullMarked
package io.tagbahn.server.plan;

import org.jspecify.annotations.NullMarked;
