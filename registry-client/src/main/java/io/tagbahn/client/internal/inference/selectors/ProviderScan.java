// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.inference.mirror.Consulted;
import io.tagbahn.client.internal.inference.mirror.Inferred;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.client.internal.inference.mirror.NamespaceTags;
import io.tagbahn.client.internal.inference.mirror.ProviderRanking;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Match;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.selection.Providers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;

/** Joins the providers that a query has found with their hosts, best first, until the ranking is filled. Used by one thread. */
public final class ProviderScan {

    private static final int WIDENING = 4;

    /** How long an answer waits for the next graph, if a provider has changed before its hosts were fetched. */
    private static final Duration NEXT_GRAPH_WAIT = Duration.ofSeconds(2);

    private final SparqlSelector selector;
    private final Providers providers;
    private final NamespaceTags source;
    private final ProviderTags tags;
    private final Function<String, ProviderState.Hosts> hostsOf;
    private final Lag lag;
    private final long nowNanos;
    private final Set<String> examined = new HashSet<>();
    private final Set<String> taken = new HashSet<>();
    private final List<ProviderRanking.Version> versions = new ArrayList<>();
    private final List<SemanticMatch> matches = new ArrayList<>();
    private ProviderRanking ranking = ProviderRanking.NONE;
    private DegradedReason reason = DegradedReason.NONE;
    private Optional<RegistryException> notReady = Optional.empty();
    private boolean hasUnknownTags;
    private boolean hasFailedWatches;

    /** The rank of the best provider whose hosts are on their way. */
    private OptionalInt awaitedRank = OptionalInt.empty();

    /** @param lag has the failure of the registry, if there is one, and receives the marks of the examined tags */
    public ProviderScan(
            SparqlSelector selector,
            Providers providers,
            NamespaceTags source,
            ProviderTags tags,
            Function<String, ProviderState.Hosts> hostsOf,
            Lag lag) {
        this.selector = selector;
        this.providers = providers;
        this.source = source;
        this.tags = tags;
        this.hostsOf = hostsOf;
        this.lag = lag;
        this.nowNanos = source.client().nanos().getAsLong();
        int position = 0;
        for (long end = ProviderRanking.examinedFirst(selector);
                position < providers.iris().size() && !ranking.isFilled() && !hasUnknownTags;
                end *= WIDENING) {
            while (position < Math.min(end, providers.iris().size())) {
                examine(position++);
            }
            ranking = ProviderRanking.of(selector, versions);
        }
    }

    private void examine(int position) {
        ProviderTags.Selected selected = tags.of(providers.iris().get(position));
        int rank = providers.ranks().get(position);
        boolean isGroup = providers.groups().containsKey(position);
        ProviderRow row = ProviderRow.of(providers.rowAt(position, selector), selector);
        List<SemanticMatch> found = new ArrayList<>(2);
        for (Match match : selected.tags().matches()) {
            // Each group of a provider's hosts has the same tags.
            List<Instance> hosts = taken.contains(match.tag()) ? List.of() : read(match.tag(), rank);
            if (!isGroup) {
                taken.add(match.tag());
            }
            if (isGroup || !selected.tags().serviceNames().isEmpty()) {
                hosts = hosts.stream()
                        .filter(host -> selected.tags().admits(match, host) && providers.admits(position, host))
                        .toList();
            }
            if (!hosts.isEmpty()) {
                found.add(new SemanticMatch(match.tag(), match.degree(), versions.size(), List.of(), hosts, row));
            }
        }
        if (!found.isEmpty()) {
            boolean isLost =
                    found.stream().allMatch(match -> hostsOf.apply(match.tag()).status() == ProviderState.Status.LOST);
            versions.add(new ProviderRanking.Version(rank, selected.provider(), found, isLost));
            matches.addAll(found);
        }
    }

    private List<Instance> read(String tag, int rank) {
        ProviderState.Hosts hosts = hostsOf.apply(tag);
        if (hosts.status() == ProviderState.Status.UNKNOWN
                && lag.registryFailure().isPresent()) {
            hasFailedWatches = true; // an outage must not fill the watches with tags that cannot be fetched
            return List.of();
        }
        examined.add(tag);
        hosts.usedNanos().lazySet(nowNanos);
        reason = reason.worst(hosts.found().reason());
        hosts.found().failure().ifPresent(this::watchFailed);
        switch (hosts.status()) {
            case UNKNOWN -> {
                hasUnknownTags = true;
                awaitHosts(rank);
            }
            case VACANT -> {
                boolean hasChanged = !source.entries().contains(tag);
                if (nowNanos - hosts.sinceNanos() < (hasChanged ? NEXT_GRAPH_WAIT : Lag.PATIENCE).toNanos()) {
                    awaitHosts(rank);
                }
                if (hasChanged) {
                    lag.lacksChange(hosts.sinceNanos());
                }
            }
            case MOVING -> lag.lacksChange(hosts.sinceNanos());
            case RETAINED, LOST -> {
                lag.isStaleSince(hosts.sinceNanos());
                reason = reason.worst(DegradedReason.INCOMPLETE);
            }
            case CURRENT -> {}
        }
        return hosts.found().instances();
    }

    /** A recovering node refuses any watch that finds nothing, which matters only if the query has no host. */
    private void watchFailed(RegistryException failure) {
        hasFailedWatches = true;
        if (failure instanceof NotReady) {
            notReady = Optional.of(failure);
        } else {
            lag.registryFailed(failure);
        }
    }

    private void awaitHosts(int rank) {
        awaitedRank = OptionalInt.of(awaitedRank.orElse(rank));
    }

    Set<String> examinedTags() {
        return examined;
    }

    /** Returns whether the hosts of a provider or a backup are on their way. Nobody waits for them in an outage. */
    public boolean lacksHosts() {
        return awaitedRank.isPresent() && lag.registryFailure().isEmpty();
    }

    /** Returns whether a provider whose hosts are on their way could be among the selected ones. */
    boolean isUndecided() {
        List<ProviderRanking.Place> selected = ranking.selected();
        return lacksHosts()
                && selector.limit() > 0
                && (selected.size() < selector.limit()
                        || awaitedRank.getAsInt()
                                <= selected.get(selected.size() - 1).rank());
    }

    boolean canTakeCalls() {
        return matches.stream().anyMatch(SemanticAnswers::canTakeCalls);
    }

    /** @throws RegistryException if providers match, but none has a known host because the registry is failing */
    public Inferred result(DegradedReason catalogReason) {
        if (matches.isEmpty() && hasFailedWatches) {
            throw lag.registryFailure().or(() -> notReady).orElseThrow();
        }
        lag.consulted(new Consulted(source, providers, examined.size(), tags.descriptions()));
        SemanticAnswer answer = new SemanticAnswer(
                matches,
                tags.index().closure().version(),
                reason.worst(catalogReason),
                tags.index().diagnose(providers, !examined.isEmpty()),
                Freshness.NOW);
        return new Inferred(answer, Optional.of(ranking));
    }
}
