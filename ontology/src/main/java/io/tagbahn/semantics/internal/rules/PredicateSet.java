// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.rules;

import java.util.Collection;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The predicates of the facts that rules or queries read.
 *
 * @param isAll whether the set has every predicate, in which case it lists none
 */
public record PredicateSet(boolean isAll, Set<String> iris) implements Predicate<String> {

    public static final PredicateSet NONE = of(Set.of());
    public static final PredicateSet ALL = new PredicateSet(/* isAll= */ true, Set.of());

    public static PredicateSet of(Collection<String> iris) {
        return new PredicateSet(/* isAll= */ false, Set.copyOf(iris));
    }

    @Override
    public boolean test(String iri) {
        return isAll || iris.contains(iri);
    }

    public boolean containsAll(PredicateSet other) {
        return isAll || (!other.isAll && iris.containsAll(other.iris));
    }

    public PredicateSet union(PredicateSet other) {
        return isAll || other.isAll
                ? ALL
                : of(Stream.concat(iris.stream(), other.iris.stream()).toList());
    }
}
