// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a read returned for a {@link Query}.
 *
 * @param instances named by {@link History#inNamespace}
 * @param total the number of instances before a limit was applied
 */
public record Answer(Set<String> instances, int total, Mark mark) {

    /** The certain answer that no instance matches. */
    public static final Answer NONE = new Answer(Set.of(), 0, Mark.NONE);

    /** What a result says about itself. The names are those of the registry's degraded reasons. */
    public enum Mark {
        NONE,
        /** Dead instances may be included. */
        EXPIRY_PAUSED,
        /** Live instances may be missing. */
        INCOMPLETE
    }

    public Answer {
        instances = Set.copyOf(instances);
    }

    /** Returns an answer that no limit has shortened. */
    public static Answer of(Collection<String> instances, Mark mark) {
        Set<String> distinct = Set.copyOf(instances);
        return distinct.isEmpty() && mark == Mark.NONE ? NONE : new Answer(distinct, distinct.size(), mark);
    }

    boolean isComplete() {
        return mark != Mark.INCOMPLETE;
    }

    @Override
    public String toString() {
        return new TreeSet<>(instances)
                + (total == instances.size() ? "" : " of " + total)
                + (mark == Mark.NONE ? ", unmarked" : ", marked " + mark);
    }
}
