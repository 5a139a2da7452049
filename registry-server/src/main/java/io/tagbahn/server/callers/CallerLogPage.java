// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import java.util.List;
import java.util.OptionalLong;

/**
 * Some rows of one node, with its ledger.
 *
 * @param next present if more rows follow
 */
public record CallerLogPage(List<RecordedLookup> lookups, Ledger ledger, OptionalLong next) {

    public CallerLogPage {
        lookups = List.copyOf(lookups);
    }
}
