// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.selectors.ProviderState;
import io.tagbahn.client.internal.inference.selectors.ProviderState.Hosts;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.ranking.ProviderTags;
import io.tagbahn.semantics.internal.selection.Providers;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last result and the last failure of a query with its values in one namespace. A change of the hosts alone thus
 * needs no query, and the former providers can stand in for those of a query that is slow or fails. Thread-safe.
 */
final class QueryResults {
    private static final Logger log = LoggerFactory.getLogger(QueryResults.class);

    /** A query that has failed pauses for this multiple of its time before it reads a new graph. */
    private static final int NEW_GRAPH_PAUSE = 3;

    /** It also reads the same graph again, because the machine may have been busy. */
    private static final int SAME_GRAPH_PAUSE = 20;

    private static final Duration SAME_GRAPH_PAUSE_MIN = Duration.ofSeconds(1);

    /** A state without its graph. */
    record Listing(ProviderTags tags, PersistentMap<String, Hosts> hosts, Lag lag) {
        Listing(ProviderState state) {
            this(state.tags(), state.hosts(), state.lag());
        }
    }

    /** @param listing of the last state that was read with the graph. Idle values must not keep it in a full heap */
    record Found(long graphVersion, Providers providers, SoftReference<Listing> listing) {}

    private record Failure(long graphVersion, InvalidArgument reason, long beganNanos, long endedNanos) {}

    private volatile @Nullable Found found;
    private volatile @Nullable Failure failure;

    /** When the client learned of the first change that the providers lack. */
    private volatile OptionalLong outdatedNanos = OptionalLong.empty();

    /** Returns the providers if they were found in the graph of a state. */
    Optional<Found> in(ProviderState state, boolean keepsFormer) {
        Found last = found;
        if (last == null) {
            return Optional.empty();
        } else if (last.graphVersion() != state.graph().run()) {
            outdatedNanos = OptionalLong.of(outdatedNanos.orElse(state.graph().changedNanos()));
            if (!keepsFormer) {
                found = null;
            }
            return Optional.empty();
        }
        return Optional.of(listed(state, last.providers()));
    }

    /** Returns the last providers, and notes in a lag why they may be outdated. */
    Optional<Found> former(Lag lag) {
        Failure failed = failure;
        if (failed != null) {
            lag.reasoningFailed(failed.reason());
        }
        outdatedNanos.ifPresent(lag::lacksChange);
        return Optional.ofNullable(found);
    }

    Found succeeded(ProviderState state, Providers providers) {
        failure = null;
        outdatedNanos = OptionalLong.empty();
        return listed(state, providers);
    }

    private Found listed(ProviderState state, Providers providers) {
        Found latest = new Found(state.graph().run(), providers, new SoftReference<>(new Listing(state)));
        found = latest;
        return latest;
    }

    void failed(SparqlSelector selector, ProviderState state, InvalidArgument reason, long beganNanos, long nowNanos) {
        if (found != null && failure == null) {
            log.warn("{} keeps its last providers: {}", selector, reason.getMessage());
        }
        failure = new Failure(state.graph().run(), reason, beganNanos, nowNanos);
    }

    /** Returns the last failure while the query should not run again. */
    Optional<InvalidArgument> pausedBy(ProviderState state, long nowNanos) {
        Failure failed = failure;
        if (failed == null) {
            return Optional.empty();
        }
        long tookNanos = failed.endedNanos() - failed.beganNanos();
        long pauseNanos = failed.graphVersion() == state.graph().run()
                ? Math.max(SAME_GRAPH_PAUSE * tookNanos, SAME_GRAPH_PAUSE_MIN.toNanos())
                : NEW_GRAPH_PAUSE * tookNanos;
        return nowNanos - failed.endedNanos() < pauseNanos ? Optional.of(failed.reason()) : Optional.empty();
    }

    boolean hasFound() {
        return found != null;
    }

    int size() {
        Found last = found;
        return last == null ? 0 : last.providers().iris().size();
    }
}
