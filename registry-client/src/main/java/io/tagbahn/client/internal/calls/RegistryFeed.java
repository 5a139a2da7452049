// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.WatchListener;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.internal.config.Limits;
import io.tagbahn.client.internal.hosts.HostRetention;
import io.tagbahn.client.internal.hosts.HostRetention.Policy;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.client.internal.runtime.ClientEngine;
import io.tagbahn.client.internal.runtime.CopyEngine;
import io.tagbahn.client.internal.runtime.Subscription;
import io.tagbahn.client.internal.runtime.Watches;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.concurrent.SerialExecutor;
import io.tagbahn.model.Degradable;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagPeers;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds host lists from a registry watch, so that calls need no lookup of their own. The lists include the hosts that {@link
 * HostRetention} keeps. The sink's events arrive one at a time, on threads that the application's listeners and executor cannot hold up.
 * The sink must therefore run no application code.
 */
public final class RegistryFeed implements HostFeed, FeedStatus {

    private static final Logger log = LoggerFactory.getLogger(RegistryFeed.class);

    /** How long a registered host may be missing from a list before it counts as no longer matching. */
    private static final Duration UNLISTED_MAX = Duration.ofMillis(500);
    /** The same for a host that has vanished and returned, and whose watch may be behind. */
    private static final Duration RETURNING_MAX = Duration.ofSeconds(5);

    record CopySource(CopyEngine copy, HostQuery query) {
        CopySource {
            query = query instanceof SparqlSelector selector ? selector.forCalls() : query;
        }
    }

    private final ClientEngine registry;
    private final CallTarget target;

    /** Present if it answers the query instead of the registry. */
    private final Optional<CopySource> source;

    private final WatchFailureLog failureLog = new WatchFailureLog();

    /** The feeds of one caller share it. */
    private final TermWarningLog warningLog;

    private final Duration gracePeriod;
    private final HostRetention retention;

    private volatile Sink sink = list -> {};
    private volatile Optional<HostList> delivered = Optional.empty();
    private volatile Optional<RegistryException> error = Optional.empty();
    private volatile List<String> termWarnings = List.of();
    private volatile boolean received;
    private volatile boolean isClosed;
    private @Nullable Subscription watch;
    private @Nullable ServiceFilter filter;

    /** The registry's last list. Only the events of the feed use this field and the next ones. */
    private HostList listed = HostList.of(List.of(), Ranking.NONE);

    private Ranking ranking = Ranking.NONE;
    private Set<InstanceId> rejected = Set.of();
    /** Also has the hosts that are retained, which keep their rank. */
    private final Map<InstanceId, RankedInstance> ranks = new HashMap<>();

    public RegistryFeed(ClientEngine registry, CallTarget target, Policy policy, Duration gracePeriod) {
        this(registry, target, Optional.empty(), policy, gracePeriod, new TermWarningLog());
        if (this.target instanceof CallTarget.Selected) {
            throw new InvalidArgument("target", "a selector needs a SemanticCopy here; pass one with the selector");
        }
    }

    public RegistryFeed(CopyEngine copy, HostQuery query, Policy policy, Duration gracePeriod) {
        this(new CopySource(copy, query), policy, gracePeriod, new TermWarningLog());
    }

    RegistryFeed(CopySource from, Policy policy, Duration gracePeriod, TermWarningLog warningLog) {
        this(from.copy().client(), targetOf(from.query()), Optional.of(from), policy, gracePeriod, warningLog);
        from.copy().requireRunnable(from.query());
    }

    private RegistryFeed(
            ClientEngine registry,
            CallTarget target,
            Optional<CopySource> source,
            Policy policy,
            Duration gracePeriod,
            TermWarningLog warningLog) {
        this.warningLog = warningLog;
        this.source = source;
        this.gracePeriod =
                policy == Policy.TRUSTING_WATCH && target instanceof CallTarget.Selected ? Duration.ZERO : gracePeriod;
        ClientEngine serial = registry.withCallbackExecutor(new SerialExecutor(Runnable::run));
        if (target instanceof CallTarget.Namespaced namespaced) {
            this.registry = serial.inNamespace(namespaced.namespace());
            this.target = namespaced.target();
        } else {
            this.registry = serial;
            this.target = target;
        }
        this.retention =
                this.registry.rawWatches().retention(policy, gracePeriod, this::patienceWith, this::deliverChanges);
    }

    public static CallTarget targetOf(HostQuery query) {
        return Objects.requireNonNull(query, "query") instanceof SparqlSelector selector
                ? new CallTarget.Selected(selector.forCalls())
                : new CallTarget.Meant((MatchQuery) query);
    }

    @Override
    public synchronized void start(Sink receiver) {
        sink = receiver;
        if (source.isPresent()) {
            watch = inferred(source.get());
            return;
        }
        switch (target) {
            case CallTarget.Named named -> {
                filter = new ServiceFilter(registry, named.name(), this::listed);
                watch = tags(List.of(named.name().toString()), filter::listed);
            }
            case CallTarget.Tagged tagged ->
                watch = tags(tagged.tags(), (peers, complete) -> listed(instancesOf(peers), complete));
            case CallTarget.Meant meant -> {
                var listener = listener(
                        this::answered,
                        () -> registry.lookupAsync(new LookupQuery.Semantic(meant.query(), Optional.empty())));
                watch = registry.rawWatches().feeding(retention).watch(meant.query(), Optional.empty(), listener);
            }
            case CallTarget.Queried queried -> {
                var listener =
                        listener(this::ranked, () -> registry.lookupAsync(new LookupQuery.Ranked(queried.query())));
                watch = registry.rawWatches().feeding(retention).watch(queried.query(), listener);
            }
            case CallTarget.Selected _, CallTarget.Namespaced _ ->
                throw new IllegalStateException("the registry cannot watch " + target);
        }
    }

    /** A name needs no tags, and a copy reports the hosts that no longer match. */
    private Duration patienceWith(ListedInstance record, boolean hasReturned) {
        if (source.isPresent()
                || (target instanceof CallTarget.Named named
                        && named.name().equals(record.instance().serviceName()))) {
            return Limits.TIME_MAX;
        }
        return hasReturned ? RETURNING_MAX : UNLISTED_MAX;
    }

    @Override
    public boolean isCatchingUp(long nanos) {
        return retention.expectsHosts()
                || source.stream().anyMatch(from -> from.copy().isCatchingUp(from.query(), nanos));
    }

    @Override
    public RefusedHosts refusedHosts() {
        return registry.refusedHosts();
    }

    @Override
    public Optional<RegistryException> error() {
        return error;
    }

    @Override
    public List<String> termWarnings() {
        return termWarnings;
    }

    /** Returns the list that the sink got last. */
    public Optional<HostList> delivered() {
        return delivered;
    }

    public boolean isStale() {
        return isClosed
                || error.isPresent()
                || delivered.filter(list -> list.retained() > 0).isPresent();
    }

    @Override
    public boolean isListed() {
        return delivered.isPresent();
    }

    @Override
    public boolean mayBeIncomplete() {
        return isStale() || delivered.filter(HostList::isComplete).isEmpty();
    }

    /** Returns each instance once. One tag lists no instance twice, which saves a pass over a long list. */
    static List<Instance> instancesOf(TagPeers peers) {
        return peers.instances().size() == 1
                ? peers.instances().values().iterator().next()
                : peers.allInstances();
    }

    private static List<Instance> instancesOf(SemanticAnswer answer) {
        return answer.matches().size() == 1 ? answer.matches().get(0).instances() : answer.instances();
    }

    private Subscription tags(List<String> tags, BiConsumer<TagPeers, Boolean> deliver) {
        return registry.rawWatches()
                .feeding(retention)
                .watch(tags, listener(deliver, () -> registry.lookupAsync(new LookupQuery.Tagged(List.copyOf(tags)))));
    }

    private Subscription inferred(CopySource from) {
        // A copy falls back on the cache by itself.
        WatchListener<SemanticAnswer> listener = listener(this::answered, CompletableFuture::new);
        Watches watches = registry.rawWatches().feeding(retention);
        return watches.watch(from.copy(), from.query(), gracePeriod, listener, (next, ids) -> {
            ranking = next;
            rejected = ids;
        });
    }

    private void answered(SemanticAnswer answer, boolean complete) {
        termWarnings = warningLog.report(target, answer.diagnostics());
        List<Instance> hosts = instancesOf(answer);
        if (target instanceof CallTarget.Selected) {
            retention.trust(hosts); // the copy has asked it already, for all values
            deliver(new HostList(
                    hosts, complete, complete && answer.freshness().stale() ? hosts.size() : 0, ranking, Map.of()));
        } else {
            listed(hosts, complete);
        }
    }

    private void ranked(QueryResult result, boolean complete) {
        termWarnings = warningLog.report(target, result.diagnostics());
        result.instances().forEach(each -> ranks.put(each.instance().id(), each));
        listed(result.instances().stream().map(RankedInstance::instance).toList(), complete);
    }

    private void listed(List<Instance> hosts, boolean complete) {
        retention.listed(hosts, complete);
        retention.reject(rejected);
        deliver(new HostList(hosts, complete, 0, Ranking.NONE, Map.of()));
    }

    private void deliver(HostList next) {
        listed = next;
        error = Optional.empty();
        publish(retention.hosts());
    }

    private void deliverChanges() {
        List<Instance> hosts = retention.hosts();
        if (isClosed) {
            retention.trust(hosts);
        } else if (delivered.filter(list -> !list.hosts().equals(hosts)).isPresent()) {
            publish(hosts);
        }
    }

    private void publish(List<Instance> hosts) {
        int retained = listed.retained() + hosts.size() - listed.hosts().size();
        HostList list = new HostList(hosts, listed.isComplete(), retained, listed.ranking(), preferences(hosts));
        delivered = Optional.of(list);
        sink.listed(list);
    }

    /** Returns how strongly a query prefers each host: the number of lower scores, or else of prefer terms met. */
    private Map<InstanceId, Integer> preferences(List<Instance> hosts) {
        if (!ranks.isEmpty()) {
            ranks.keySet().retainAll(hosts.stream().map(Instance::id).collect(Collectors.toSet()));
        }
        double[] scores = ranks.values().stream()
                .flatMapToDouble(each -> each.score().stream())
                .distinct()
                .sorted()
                .toArray();
        return ranks.values().stream()
                .collect(Collectors.toMap(
                        each -> each.instance().id(),
                        each -> each.score().isPresent()
                                ? Arrays.binarySearch(scores, each.score().getAsDouble())
                                : each.preferred()));
    }

    /** @param deliver passes a result, and whether it is complete, to the sink */
    private <A extends Degradable> WatchListener<A> listener(
            BiConsumer<A, Boolean> deliver, Supplier<CompletionStage<A>> fallback) {
        return new WatchListener<>() {
            @Override
            public void changed(A answer) {
                received = true;
                failureLog.answered();
                deliver.accept(answer, !answer.mayBeIncomplete());
            }

            @Override
            public void recovered() {
                error = Optional.empty();
            }

            @Override
            public void restarted() {
                retention.restarted();
            }

            @Override
            public void failed(RegistryException why) {
                if (registry.isClosed()) {
                    error = Optional.of(why);
                    sink.ended(why);
                    return;
                }
                // Warn: unlike an outage, this does not end by itself, and the retained list would hide it.
                if ((why instanceof Unauthorized || why instanceof NotFound || why instanceof InvalidArgument)
                        && failureLog.refused(registry.nanos().getAsLong())) {
                    log.warn(
                            "{} watch the hosts of {}: {}",
                            why instanceof Unauthorized ? "not authorized to" : "cannot",
                            target,
                            why.getMessage());
                } else {
                    log.debug("cannot watch the hosts of {}: {}", target, why.getMessage());
                }
                if (received && why instanceof NotFound) {
                    retention.notFound();
                    deliver(HostList.of(List.of(), Ranking.NONE));
                }
                unavailable(why);
                if (received) {
                    return; // keep the last list
                }
                // Fall back on a result in the client's cache, if there is one.
                fallback.get().thenAccept(answer -> {
                    if (!received) {
                        deliver.accept(answer, false);
                        unavailable(why); // a list would otherwise mean that the registry has responded
                    }
                });
            }
        };
    }

    private void unavailable(RegistryException why) {
        retention.failed();
        error = Optional.of(why);
        sink.unavailable(why);
    }

    @Override
    public synchronized void close() {
        Subscription running = watch;
        if (running != null) {
            running.close();
        }
        if (filter != null) {
            filter.close();
        }
        isClosed = true;
    }
}
