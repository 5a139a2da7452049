// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import java.util.List;

/**
 * Describes a result in terms of an earlier one. A row is an instance together with the tag, match or rank under which
 * a result lists it.
 *
 * @param base the token of the earlier result
 * @param baseRows the number of rows in the earlier result
 * @param ranges the new result, as parts of the earlier rows followed by the new and changed rows
 * @param removed the ids of the instances that are no longer anywhere in the result
 */
public record Delta(String base, int baseRows, List<Range> ranges, List<String> removed) {

    public Delta {
        ranges = List.copyOf(ranges);
        removed = List.copyOf(removed);
    }

    /** Consecutive rows. The first row has the position 0. */
    public record Range(int start, int count) {}
}
