// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.hosts;

import io.tagbahn.model.Instance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The few instances in which a long list differs from the previous one. A changed or moved instance is both removed and added.
 *
 * <p>A watch repeats the objects of unchanged instances. The lists are therefore compared by reference, which is many times
 * faster than reading every instance.
 */
public record InstanceChanges(List<Instance> removed, List<Instance> added) {

    /** Beyond this number of changes, processing the whole list is about as fast. */
    public static final int CHANGES_MAX = 128;

    private static final int INSTANCES_PER_CHANGE_MIN = 16;

    /** Returns the changes, or empty if there are many for the size of the lists. */
    @SuppressWarnings("ReferenceEquality")
    public static Optional<InstanceChanges> between(List<Instance> previous, List<Instance> next) {
        int changesMax = Math.min(CHANGES_MAX, Math.min(previous.size(), next.size()) / INSTANCES_PER_CHANGE_MIN);
        Object[] before = previous.toArray(); // a cast to Instance would read each object
        Object[] after = next.toArray();
        List<Instance> removed = new ArrayList<>();
        List<Instance> added = new ArrayList<>();
        int expected = 0;
        for (int position = 0; position < after.length && removed.size() + added.size() < changesMax; position++) {
            int end = Math.min(before.length, expected + changesMax);
            int found = expected;
            while (found < end && before[found] != after[position]) {
                found++;
            }
            if (found == end) {
                added.add(next.get(position));
            } else {
                for (; expected < found; expected++) {
                    removed.add(previous.get(expected));
                }
                expected++;
            }
        }
        if (removed.size() + added.size() + before.length - expected >= changesMax) {
            return Optional.empty();
        }
        removed.addAll(previous.subList(expected, before.length));
        return Optional.of(new InstanceChanges(removed, added));
    }
}
