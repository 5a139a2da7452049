// SPDX-License-Identifier: Apache-2.0
/** The SPARQL 1.1 endpoint: read-only queries against registry snapshots of bounded age, at bounded cost. */
@NullMarked
package io.tagbahn.server.edge.sparql;

import org.jspecify.annotations.NullMarked;
