// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Iri;
import java.util.Set;

/**
 * What the registrations, tokens and open watches of a cluster refer to. A full {@link ConceptHistory} keeps the facts
 * about it.
 *
 * @param entries the service names and tags of all registrations, in canonical spelling
 * @param limits the concepts to which tokens are limited
 * @param watched the terms of the open watches, as their callers wrote them
 * @param isComplete false if some registrations or watches could not be read
 */
public record TermsInUse(Set<String> entries, Set<Iri> limits, Set<String> watched, boolean isComplete) {
    public static final TermsInUse UNKNOWN = new TermsInUse(Set.of(), Set.of(), Set.of(), false);
}
