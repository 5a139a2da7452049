// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * How well an instance, or the best instance of a result, serves a caller. The constants are ordered from worst to best.
 *
 * @hidden
 */
@Internal
public enum Availability {
    /** There is no instance. */
    NONE,
    /** The instance cannot {@linkplain Instance#canTakeCalls take calls}. */
    NO_CALLS,
    /** The instance can take calls, but only a {@linkplain ImportMetadata#UNCONFIRMED silent importer} vouches for it. */
    UNCONFIRMED,
    /** The instance can take calls, so a lookup need not search any further. */
    CONFIRMED;

    public static Availability of(Instance instance) {
        if (!instance.canTakeCalls()) {
            return NO_CALLS;
        }
        return ImportMetadata.isUnconfirmed(instance) ? UNCONFIRMED : CONFIRMED;
    }

    /** Returns the availability of the best instance. */
    public static Availability ofBest(Stream<Instance> instances) {
        return best(instances.iterator(), Availability::of);
    }

    /** Returns the availability of the best of some instances or results. */
    public static <T> Availability best(Iterable<T> all, Function<T, Availability> availabilityOf) {
        return best(all.iterator(), availabilityOf);
    }

    private static <T> Availability best(Iterator<T> rest, Function<T, Availability> availabilityOf) {
        Availability best = NONE;
        while (best != CONFIRMED && rest.hasNext()) {
            Availability next = availabilityOf.apply(rest.next());
            best = next.isBetterThan(best) ? next : best;
        }
        return best;
    }

    /** Follows a fallback list, which must not be empty: returns the first of the results that have the best availability. */
    public static <T> T firstBest(List<T> results, Function<T, Availability> availabilityOf) {
        T chosen = results.get(0);
        Availability best = NONE;
        for (int i = 0; i < results.size() && best != CONFIRMED; i++) {
            Availability next = availabilityOf.apply(results.get(i));
            if (next.isBetterThan(best)) {
                best = next;
                chosen = results.get(i);
            }
        }
        return chosen;
    }

    /** Returns the first matches up to a limit. If later ones are more available than all of these, it returns the first of the best. */
    public static <T> List<T> limit(Collection<T> matches, int limit, Function<T, Availability> availabilityOf) {
        List<T> first = matches.stream().limit(limit).toList();
        Availability ofFirst = best(first, availabilityOf);
        Availability ofAll = ofFirst == CONFIRMED ? ofFirst : best(matches, availabilityOf);
        return ofAll.isBetterThan(ofFirst)
                ? matches.stream()
                        .filter(match -> availabilityOf.apply(match) == ofAll)
                        .limit(limit)
                        .toList()
                : first;
    }

    public boolean isBetterThan(Availability other) {
        return compareTo(other) > 0;
    }
}
