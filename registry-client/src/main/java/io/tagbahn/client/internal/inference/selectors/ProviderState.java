// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import io.tagbahn.client.internal.inference.mirror.HostWatches;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.ReasonerRuns;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.ranking.ProviderTags;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * What every selector of a copy reads in one namespace: a graph, and the hosts of that graph's providers. An answer
 * depends only on this state, the query and its values. Immutable and thread-safe.
 *
 * @param hosts by tag
 * @param queries the texts of the selectors whose candidates are followed
 * @param lag why the whole state may be out of date
 */
public record ProviderState(
        ReasonerRuns.Graph graph,
        ProviderTags tags,
        PersistentMap<String, Hosts> hosts,
        Set<String> queries,
        DegradedReason catalogReason,
        Lag lag) {

    /** How far the instances of a tag can be trusted. */
    enum Status {
        /** The tag is not watched, or the registry has not responded yet. */
        UNKNOWN,
        CURRENT,
        /** Some instances have left the tag, and stay until the state has their new tags. */
        MOVING,
        /** Some instances stay because the registry may merely have lost them. */
        RETAINED,
        /** All instances stay only for that reason. */
        LOST,
        /**
         * The tag was fetched on demand and has never had a host. Its hosts may have moved to a description that the
         * state lacks.
         */
        VACANT
    }

    /**
     * @param sinceNanos when the status began, unless it is unknown or current
     * @param usedNanos when a query last read the tag; shared by all states
     */
    public record Hosts(HostWatches.Hosts found, Status status, long sinceNanos, AtomicLong usedNanos) {

        static final Hosts UNKNOWN = new Hosts(HostWatches.Hosts.NONE, Status.UNKNOWN, 0, new AtomicLong());

        Hosts with(List<Instance> instances, Status newStatus, long newSinceNanos) {
            return new Hosts(
                    new HostWatches.Hosts(instances, found.reason(), found.failure()),
                    newStatus,
                    newSinceNanos,
                    usedNanos);
        }
    }

    public Hosts hostsOf(String tag) {
        return hosts.getOrDefault(tag, Hosts.UNKNOWN);
    }

    /**
     * Returns the hosts of a tag for the providers of a former graph. Those of its hosts that are still registered
     * stay, even if they have other tags now. A new host that disagrees with others is left out, because the former
     * graph would judge it by their statements.
     *
     * @param onDeparture called if a host has gone, whose successor only this state's graph may have
     */
    public Hosts carryOver(
            String tag,
            PersistentMap<String, Hosts> formerHosts,
            Function<InstanceId, Optional<Instance>> registered,
            Runnable onDeparture) {
        Hosts former = formerHosts.getOrDefault(tag, Hosts.UNKNOWN);
        Hosts present = hostsOf(tag);
        if (former.equals(present) || former.status() == Status.UNKNOWN) {
            return present;
        } else if (former.found().instances().isEmpty()) {
            return former; // without a host, the former graph could not tell which statements were the provider's own
        }
        Map<InstanceId, Instance> kept = new LinkedHashMap<>();
        for (Instance host : former.found().instances()) {
            registered.apply(host.id()).ifPresentOrElse(found -> kept.put(found.id(), found), onDeparture);
        }
        present.found().instances().stream()
                .filter(host -> !graph.facts().disputes().involves(host.id()))
                .forEach(host -> kept.put(host.id(), host));
        Hosts marks = present.status() == Status.UNKNOWN || present.status() == Status.VACANT ? former : present;
        return marks.with(List.copyOf(kept.values()), marks.status(), marks.sinceNanos());
    }

    /** Returns whether the state follows a selector's candidates, and has the facts that its values need. */
    public boolean covers(SparqlSelector selector) {
        return queries.contains(selector.text()) && graph.queried().containsAll(selector.predicates());
    }
}
