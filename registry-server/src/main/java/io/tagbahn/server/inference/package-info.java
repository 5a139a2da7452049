// SPDX-License-Identifier: Apache-2.0
/** Semantic matching, on this node and across the cluster. */
@NullMarked
package io.tagbahn.server.inference;

import org.jspecify.annotations.NullMarked;
