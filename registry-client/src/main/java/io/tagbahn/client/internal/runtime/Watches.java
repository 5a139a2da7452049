// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.WatchListener;
import io.tagbahn.client.internal.hosts.HostRetention;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.inference.copy.LiveQuery;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.client.internal.watches.RetainingObserver;
import io.tagbahn.client.internal.watches.SavingObserver;
import io.tagbahn.client.internal.watches.WatchDelivery;
import io.tagbahn.client.internal.watches.WatchLoop;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Locality;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Starts the watches of a client. */
public final class Watches {

    private final ClientRuntime runtime;
    private final boolean retains;

    private final Optional<HostRetention> retention;

    private Watches(ClientRuntime runtime, boolean retains, Optional<HostRetention> retention) {
        this.retention = retention;
        this.runtime = runtime;
        this.retains = retains;
    }

    static Watches raw(ClientRuntime runtime) {
        return new Watches(runtime, false, Optional.empty());
    }

    /** Returns raw watches that tell a retention what their hosts have matched. Use them for the one watch that supplies its lists. */
    public Watches feeding(HostRetention hosts) {
        return new Watches(runtime, false, Optional.of(hosts));
    }

    /** Returns watches that treat an outage as the client's lookups do. */
    public static Watches of(ClientRuntime runtime) {
        return new Watches(runtime, runtime.config().kept().entriesMax() > 0, Optional.empty());
    }

    public Subscription watch(List<String> tags, WatchListener<TagPeers> listener) {
        List<String> requested = List.copyOf(tags);
        Tag.parseAll("serviceTags", requested);
        return start(new LookupQuery.Tagged(requested), WatchUpdate::tags, listener);
    }

    public Subscription watch(MatchQuery query, Optional<Locality> near, WatchListener<SemanticAnswer> listener) {
        return start(new LookupQuery.Semantic(query, near), WatchUpdate::semantic, listener);
    }

    public Subscription watch(InstanceQuery query, WatchListener<QueryResult> listener) {
        return start(new LookupQuery.Ranked(query), WatchUpdate::query, listener);
    }

    /** Returns an object that decides which missing hosts stay. It runs on the client's callback executor, which must be serial. */
    public HostRetention retention(
            HostRetention.Policy policy, Duration gracePeriod, HostRetention.Patience patience, Runnable listener) {
        return new HostRetention(
                runtime.polling(),
                runtime.missingHosts(),
                runtime.callbacks(),
                policy,
                gracePeriod,
                patience,
                listener);
    }

    /**
     * Watches a query that a copy answers. The results of a selector include the hosts that the listener should retain.
     *
     * @param gracePeriod how long the listener retains hosts that have vanished or were lost
     * @param beforeResult gets the ranking of each result, and the former hosts that are withdrawn or no longer match
     */
    public Subscription watch(
            CopyEngine copy,
            HostQuery query,
            Duration gracePeriod,
            WatchListener<SemanticAnswer> listener,
            BiConsumer<Ranking, Set<InstanceId>> beforeResult) {
        retention.ifPresent(
                hosts -> hosts.judgeBy(entry -> query instanceof MatchQuery match && copy.matches(match, entry)));
        WatchListener<LiveQuery.Update> updates = new WatchListener<>() {
            @Override
            public void changed(LiveQuery.Update update) {
                beforeResult.accept(update.ranking(), update.rejected());
                retention.ifPresent(hosts -> hosts.expect(() -> hostsByEntry(update.answer())));
                listener.changed(update.answer());
            }

            @Override
            public void failed(RegistryException error) {
                listener.failed(error);
            }

            @Override
            public void recovered() {
                listener.recovered();
            }
        };
        WatchDelivery<LiveQuery.Update> delivery =
                new WatchDelivery<>(runtime.callbacks(), runtime.timer(), poll -> Optional.empty(), updates);
        Subscription watch = copy.follow(query, new LiveQuery.Follower(delivery, gracePeriod));
        delivery.finishWith(runtime);
        return watch;
    }

    private <A> Subscription start(
            LookupQuery<A> query, Function<WatchUpdate, Optional<A>> resultOf, WatchListener<A> listener) {
        retention.ifPresent(hosts -> hosts.judgeBy(query));
        WatchDelivery<A> delivery = new WatchDelivery<>(
                runtime.callbacks(),
                runtime.timer(),
                resultOf,
                retention.map(hosts -> informing(hosts, listener)).orElse(listener));
        WatchLoop.Observer observer = delivery;
        if (retains) {
            observer = new RetainingObserver<>(runtime, query, resultOf, delivery);
        } else if (runtime.config().kept().file().isPresent()) {
            observer = new SavingObserver<>(runtime, query, resultOf, delivery);
        }
        delivery.finishWith(runtime);
        WatchLoop watch = new WatchLoop(runtime.polling(), query, observer);
        runtime.reporting().onWatch().accept(watch);
        return watch.start()::close;
    }

    private static <A> WatchListener<A> informing(HostRetention retention, WatchListener<A> listener) {
        return new WatchListener<>() {
            @Override
            public void changed(A result) {
                retention.expect(() -> hostsByEntry(result));
                listener.changed(result);
            }

            @Override
            public void failed(RegistryException error) {
                listener.failed(error);
            }

            @Override
            public void recovered() {
                listener.recovered();
            }

            @Override
            public void restarted() {
                listener.restarted();
            }
        };
    }

    private static Map<String, List<Instance>> hostsByEntry(Object result) {
        Map<String, List<Instance>> hosts = new HashMap<>();
        if (result instanceof TagPeers peers) {
            peers.instances().forEach((tag, listed) -> hosts.put(Tag.parse(tag).spelling(), listed));
        } else if (result instanceof SemanticAnswer answer) {
            answer.matches().forEach(match -> hosts.put(match.tag(), match.instances()));
        } else if (result instanceof QueryResult ranked) {
            ranked.instances()
                    .forEach(host -> host.matches()
                            .forEach(match -> hosts.computeIfAbsent(match.tag(), first -> new ArrayList<>())
                                    .add(host.instance())));
        }
        return hosts;
    }
}
