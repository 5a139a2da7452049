// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import java.util.function.Supplier;

/**
 * A domain for which this server is authoritative.
 *
 * @param authority supplies its SOA record
 */
record ServedDomain(Zone zone, Resolver resolver, Supplier<RecordData> authority) {}
