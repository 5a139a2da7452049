// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Selects recorded lookups and watches. All conditions must hold.
 *
 * @param service only queries that match this service, even if it has no available instance
 * @param concept only queries that name this concept or match a service that offers it
 * @param sinceMillis only those seen since this time, in milliseconds since the epoch
 * @param unmet only queries that have found instances before, and find none now
 * @param without if not empty, only queries that would be left with no instance if these were deregistered
 * @param limit the maximum number of rows
 * @hidden
 */
@Internal
public record CallersQuery(
        Optional<String> service,
        Optional<String> concept,
        OptionalLong sinceMillis,
        boolean unmet,
        List<InstanceId> without,
        int limit) {

    public static final int LIMIT_DEFAULT = 10_000;
    public static final int LIMIT_MAX = 100_000;
    public static final int WITHOUT_MAX = 1_000;

    public static final CallersQuery ALL =
            new CallersQuery(Optional.empty(), Optional.empty(), OptionalLong.empty(), false, List.of(), LIMIT_DEFAULT);

    /** @throws InvalidArgument if a field is out of range */
    public CallersQuery {
        service.ifPresent(name -> Text.checked("service", name, Tag.BYTES_MAX));
        concept.ifPresent(name -> Text.checked("concept", name, Tag.BYTES_MAX));
        if (sinceMillis.orElse(0) < 0) {
            throw new InvalidArgument("sinceMillis", "must be at least 0, got " + sinceMillis.getAsLong());
        }
        if (without.size() > WITHOUT_MAX) {
            throw new InvalidArgument("without", "must have at most " + WITHOUT_MAX + " ids, got " + without.size());
        }
        if (unmet && !without.isEmpty()) {
            throw new InvalidArgument("unmet", "cannot be combined with without, which selects queries that are met");
        }
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new InvalidArgument("limit", "must be between 1 and " + LIMIT_MAX + ", got " + limit);
        }
        without = List.copyOf(without);
    }
}
