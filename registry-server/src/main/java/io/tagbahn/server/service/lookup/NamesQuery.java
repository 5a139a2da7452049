// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * A request for a page of entries.
 *
 * @param prefix the required prefix; empty for all entries
 * @param limit the maximum number of entries; defaults to the maximum page size
 * @param cursor the {@code nextCursor} of the previous page
 */
public record NamesQuery(String prefix, OptionalInt limit, Optional<String> cursor) {}
