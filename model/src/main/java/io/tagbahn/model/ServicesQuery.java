// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * A request for a page of service summaries.
 *
 * @param search text that a name must contain, ignoring case; empty for all services
 * @param sort {@code health} (services that are down first), {@code name}, or a count, largest first: {@code instances}, {@code up}, {@code
 *     failing}, {@code draining} or {@code out-of-service}. A leading {@code -} reverses the order
 * @param limit the page size, from 1 to 10,000; 1,000 if empty
 * @param cursor the {@code nextCursor} of the previous page
 */
public record ServicesQuery(String search, String sort, OptionalInt limit, Optional<String> cursor) {

    /** The first page of all services, those that are down first. */
    public static final ServicesQuery ALL = new ServicesQuery("", "health", OptionalInt.empty(), Optional.empty());

    /** Returns the request for the page that starts at a cursor. */
    public ServicesQuery after(String nextCursor) {
        return new ServicesQuery(search, sort, limit, Optional.of(nextCursor));
    }
}
