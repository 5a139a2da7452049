// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.internal.inference.selectors.StatePublisher;
import io.tagbahn.semantics.SparqlSelector;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Follows the data that selections have lacked in one namespace: the candidates of their queries, and the hosts that
 * were fetched on demand. Confined to the copy's thread.
 */
final class FetchedData {
    /** Limits on what stays for the next use of the values. The newest stays in any case. */
    private static final int KEPT_MAX = 100;

    private static final int KEPT_TAGS_MAX = 20_000;

    private record Demand(SparqlSelector selector, Set<String> tags) {}

    private final Supplier<StatePublisher> states;
    private final Executor thread;
    private final Runnable onRelease;

    /** By the end of the run or watch that needs them. */
    private final IdentityHashMap<CompletableFuture<?>, Demand> needed = new IdentityHashMap<>();

    /** Oldest first. */
    private final SequencedMap<SparqlSelector, Demand> kept = new LinkedHashMap<>();

    FetchedData(Supplier<StatePublisher> states, Executor thread, Runnable onRelease) {
        this.states = states;
        this.thread = thread;
        this.onRelease = onRelease;
    }

    /**
     * Follows the candidates of a selector and the hosts of some tags, in place of those of an earlier call.
     *
     * @param keeps whether they stay after the end
     */
    void follow(SparqlSelector selector, Set<String> tags, CompletableFuture<?> end, boolean keeps) {
        states.get().follow(selector);
        states.get().repin(Set.of(), tags);
        Demand before = needed.put(end, new Demand(selector, tags));
        if (before != null) {
            release(before);
        } else {
            var _ = end.whenCompleteAsync((_, _) -> ended(Objects.requireNonNull(needed.remove(end)), keeps), thread);
        }
    }

    private void ended(Demand demand, boolean keeps) {
        Optional.ofNullable(keeps ? kept.putLast(demand.selector(), demand) : demand)
                .ifPresent(this::release);
        while (kept.size() > 1
                && (kept.size() > KEPT_MAX
                        || kept.values().stream()
                                        .mapToInt(each -> each.tags().size())
                                        .sum()
                                > KEPT_TAGS_MAX)) {
            release(kept.pollFirstEntry().getValue());
        }
    }

    /** Releases what is kept for a query, whatever its values. */
    void forget(SparqlSelector query) {
        for (Demand demand : List.copyOf(kept.values())) {
            if (demand.selector().text().equals(query.text())) {
                kept.remove(demand.selector());
                release(demand);
            }
        }
    }

    private void release(Demand demand) {
        states.get().repin(demand.tags(), Set.of());
        states.get().release(demand.selector());
        onRelease.run();
    }
}
