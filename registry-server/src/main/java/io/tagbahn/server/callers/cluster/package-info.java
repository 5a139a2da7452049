// SPDX-License-Identifier: Apache-2.0
/** Saves a node's part of the record of callers, hands it over, and merges the parts of all nodes. */
@NullMarked
package io.tagbahn.server.callers.cluster;

import org.jspecify.annotations.NullMarked;
