// SPDX-License-Identifier: Apache-2.0
/** Bounded logs of recent changes to a node's store, which feed watches and catalog readers. */
@NullMarked
package io.tagbahn.server.changes;

import org.jspecify.annotations.NullMarked;
