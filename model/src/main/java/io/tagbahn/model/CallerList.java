// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.List;

/**
 * The result of a {@link CallersQuery}.
 *
 * @param callers sorted by caller and query
 * @param total the number of rows, including those beyond the limit
 * @param knownSinceMillis the result has every caller since this time, unless {@code incomplete} gives a reason
 * @param incomplete says in sentences why callers may be missing
 * @hidden
 */
@Internal
public record CallerList(List<CallerRow> callers, int total, long knownSinceMillis, List<String> incomplete) {

    public CallerList {
        callers = List.copyOf(callers);
        incomplete = List.copyOf(incomplete);
    }
}
