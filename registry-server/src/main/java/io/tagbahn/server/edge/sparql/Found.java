// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.Availability;
import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.internal.ranking.ProviderRanking;
import io.tagbahn.semantics.internal.ranking.RankedProvider;
import io.tagbahn.semantics.internal.selection.Providers;
import java.util.Objects;

/** What a selector has found in one namespace. */
record Found(
        Namespace namespace,
        RegistrySnapshot snapshot,
        InferredGraph.State state,
        Providers providers,
        ProviderRanking ranking) {

    /** Hashes what a report contains. That excludes the diagnostics, which differ for each unknown IRI. */
    int selectionHash() {
        return Objects.hash(System.identityHashCode(state), providers.iris(), providers.ranks(), providers.groups());
    }

    Availability availability() {
        return Availability.best(ranking.examined(), RankedProvider::availability);
    }
}
