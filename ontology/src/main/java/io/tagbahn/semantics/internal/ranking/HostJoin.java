// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.ranking;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Match;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.ranking.RankedProvider.Offer;
import io.tagbahn.semantics.internal.selection.Providers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Joins the providers that a query has found with their hosts, best first and on demand. Used by one thread. */
public final class HostJoin {

    private final SparqlSelector selector;
    private final Providers providers;
    private final ProviderTags tags;
    private final TaggedHosts hosts;

    /** A tag that several providers select belongs to the best of them. */
    private final Set<String> takenTags = HashSet.newHashSet(32);

    private final List<RankedProvider> joined = new ArrayList<>(16);
    private int next;
    private boolean hasTags;

    public HostJoin(SparqlSelector selector, Providers providers, ProviderTags tags, TaggedHosts hosts) {
        this.selector = selector;
        this.providers = providers;
        this.tags = tags;
        this.hosts = hosts;
    }

    SparqlSelector selector() {
        return selector;
    }

    /** Returns those of the first providers that have hosts. Each version of a provider has an entry of its own. */
    List<RankedProvider> first(long count) {
        while (next < Math.min(count, providers.iris().size())) {
            join(next++);
        }
        return joined;
    }

    /** Joins all providers, and returns the best one of each host. */
    public Map<InstanceId, RankedProvider> byHost() {
        Map<InstanceId, RankedProvider> byHost = new HashMap<>();
        for (RankedProvider provider : first(Integer.MAX_VALUE)) {
            provider.hosts().forEach(host -> byHost.putIfAbsent(host.id(), provider));
        }
        return byHost;
    }

    boolean canContinue() {
        return next < providers.iris().size() && !hosts.mustFetch();
    }

    List<String> diagnostics() {
        return tags.index().diagnose(providers, hasTags);
    }

    private void join(int position) {
        ProviderTags.Selected selected = tags.of(providers.iris().get(position));
        int rank = providers.ranks().get(position);
        // Each group of a provider's hosts has the same tags, so a group leaves them to the next one.
        boolean isGroup = providers.groups().containsKey(position);
        List<Offer> offers = new ArrayList<>(selected.tags().matches().size());
        boolean isLost = true;
        for (Match match : selected.tags().matches()) {
            hasTags = true;
            if (isGroup ? takenTags.contains(match.tag()) : !takenTags.add(match.tag())) {
                continue;
            }
            List<Instance> found = hosts.hostsOf(match.tag(), rank);
            if (isGroup || !selected.tags().serviceNames().isEmpty()) {
                found = found.stream()
                        .filter(host -> selected.tags().admits(match, host) && providers.admits(position, host))
                        .toList();
            }
            if (!found.isEmpty()) {
                offers.add(new Offer(match.tag(), found, providers.rowAt(position, selector)));
                isLost = isLost && hosts.isLost(match.tag());
            }
        }
        if (!offers.isEmpty()) {
            joined.add(new RankedProvider(rank, selected.provider(), 1, offers, isLost));
        }
    }
}
