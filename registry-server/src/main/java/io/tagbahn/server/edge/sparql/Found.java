// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.Availability;
import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.internal.ranking.ProviderRanking;
import io.tagbahn.semantics.internal.ranking.RankedProvider;
import io.tagbahn.semantics.internal.selection.Providers;

/** What a selector has found in one namespace. */
record Found(
        Namespace namespace,
        RegistrySnapshot snapshot,
        InferredGraph.State state,
        Providers providers,
        ProviderRanking ranking) {

    int selectionHash() {
        return 31 * System.identityHashCode(state) + providers.selectionHash();
    }

    Availability availability() {
        return Availability.best(ranking.examined(), RankedProvider::availability);
    }
}
