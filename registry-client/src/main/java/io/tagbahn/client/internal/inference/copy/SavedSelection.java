// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.selectors.SavedRankings;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.client.internal.watches.FollowedResult;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.SparqlSelector;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The hosts that the cache file has for a selector with its values. They serve during an outage in which the copy has
 * no answer. Afterwards they stay beside the copy's hosts, for as long as the registry may merely have lost them.
 * Used by one thread at a time.
 */
final class SavedSelection {
    private final ClientContext client;
    private final SparqlSelector selector;
    private final LookupQuery.Semantic key;
    private final FollowedResult<SemanticAnswer> result;
    private final RetainedHosts retained;
    private final DiscoveryCache outages;
    private @Nullable Ranking savedRanking;

    SavedSelection(
            ClientContext client,
            SparqlSelector selector,
            LookupQuery.Semantic key,
            RegistryCopy data,
            DiscoveryCache outages) {
        this.client = client;
        this.selector = selector;
        this.key = key;
        this.outages = outages;
        // They need no listener, because such a selection expires within a moment.
        this.result = new FollowedResult<>(client, key, outages, () -> {});
        this.retained = new RetainedHosts(client, selector, data, data.thread(), () -> {});
    }

    /** Returns the saved hosts, if there are any. */
    Optional<SelectedHosts> duringOutage(RegistryException failure, SelectionRun run) {
        result.failed(failure);
        return result.result().map(saved -> {
            if (savedRanking == null) {
                savedRanking = SavedRankings.load(client, key, selector, saved);
            }
            return hostsOf(saved, savedRanking, run);
        });
    }

    /** Adds the saved hosts to the copy's, on the copy's thread. Returns empty once none of them stays. */
    Optional<SelectedHosts> afterOutage(Inferred found, SelectionRun run) {
        SemanticAnswer fresh = found.answer();
        retained.retain(result.result().orElseThrow(), client.config().kept().refillTime());
        result.answered(
                fresh, retained.update(fresh, found.examined(), outages.isInGracePeriod() || fresh.mayBeIncomplete()));
        if (!result.isStale()) {
            retained.close();
            return Optional.empty();
        }
        Ranking ranking = fresh.matches().isEmpty() ? Objects.requireNonNull(savedRanking) : found.forCalls();
        return result.result().map(merged -> hostsOf(merged, ranking, run));
    }

    private SelectedHosts hostsOf(SemanticAnswer saved, Ranking ranking, SelectionRun run) {
        SemanticAnswer answer = SavedRankings.withValues(saved, selector);
        return new SelectedHosts(answer, ranking.withRowsOf(answer.matches()), run, /* isTimed= */ true);
    }
}
