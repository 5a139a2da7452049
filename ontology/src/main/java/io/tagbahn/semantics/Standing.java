// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.description.OwnedIri;
import java.util.List;

/**
 * Why a selector matches a tag. Inside the client, it is the explanation of the match, and so stays with the match when answers
 * are merged.
 *
 * @param rank equal for providers that tie
 * @param provider the original IRI, which all versions of a provider share
 * @hidden
 */
@Internal
public record Standing(int rank, String provider) {

    static Standing of(Providers providers, int position) {
        String iri = providers.iris().get(position);
        return new Standing(
                providers.ranks().get(position),
                OwnedIri.parse(iri).map(OwnedIri::originalProvider).orElse(iri));
    }

    public static Standing fromExplanation(List<String> explanation) {
        return new Standing(Integer.parseInt(explanation.get(0)), explanation.get(1));
    }

    public List<String> toExplanation() {
        return List.of(Integer.toString(rank), provider);
    }

    /** Unrelated descriptions may all call their provider {@code <>}, so such a provider is identified by its service. */
    public Standing inService(ServiceName service) {
        return OwnedIri.isUnnamed(provider) ? new Standing(rank, service.value() + " " + provider) : this;
    }
}
