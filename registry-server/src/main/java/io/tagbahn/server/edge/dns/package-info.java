// SPDX-License-Identifier: Apache-2.0
/** The DNS interface: serves services and concepts as names in one domain, over UDP and TCP. */
@NullMarked
package io.tagbahn.server.edge.dns;

import org.jspecify.annotations.NullMarked;
