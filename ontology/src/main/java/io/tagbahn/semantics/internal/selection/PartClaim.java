// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.NamedParts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.description.StatedFact;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * What a host or a service states about a named resource. The client's selectors and the node's safe changes both use
 * it to distinguish a copy of a provider's part from the statements of a third party.
 *
 * @param properties the predicates of its statements about the resource and of its links to it, without types and
 *     labels
 * @param isLinked whether a statement leads to the resource, or from it to a provider of the host
 */
public record PartClaim(Set<String> properties, boolean isLinked) {

    /**
     * Reads the claim from the tags of a host or a service.
     *
     * @param part the resource's IRI, in angle brackets
     * @param tags the tags, in canonical spelling
     * @param names returns one name for a term and its synonyms
     */
    public static PartClaim of(String part, Collection<String> tags, UnaryOperator<String> names) {
        Set<String> properties = new HashSet<>();
        Set<String> targets = new HashSet<>();
        Set<String> providers = new HashSet<>();
        boolean isLinked = false;
        for (String tag : tags) {
            StatedFact fact = StatedFact.of(tag).orElse(null);
            if (fact != null && NamedParts.isType(tag)) {
                providers.add(fact.subject());
            } else if (fact != null && isProperty(fact.predicate())) {
                if (!isOwned(fact.subject()) && names.apply(fact.subject()).equals(part)) {
                    properties.add(names.apply(fact.predicate()));
                    targets.add(fact.object());
                    isLinked |= isOwned(fact.object());
                } else if (!isOwned(fact.object()) && names.apply(fact.object()).equals(part)) {
                    properties.add(names.apply(fact.predicate()));
                    isLinked = true;
                }
            }
        }
        return new PartClaim(properties, isLinked || !Collections.disjoint(targets, providers));
    }

    private static boolean isProperty(String predicate) {
        return !Facts.isStandard(predicate.substring(1))
                && !predicate.equals(Facts.TYPE.ntriples())
                && !predicate.equals(Facts.SPECIALIZATION_OF.ntriples());
    }

    private static boolean isOwned(String term) {
        return OwnedIri.subjectOf(term).isPresent();
    }

    /**
     * Returns whether another host has a copy of this host's part: it links the resource too, and uses one of the same
     * properties.
     */
    public boolean isCopiedBy(PartClaim other) {
        return other.isLinked && !Collections.disjoint(properties, other.properties);
    }
}
