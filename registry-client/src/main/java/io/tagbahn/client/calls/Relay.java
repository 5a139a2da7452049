// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.annotation.Internal;
import io.tagbahn.client.Ranking;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.HostQuery;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Caller} for proxies, which serve many targets and clients. It has no thread of its own, and differs in three
 * ways:
 *
 * <ul>
 *   <li>The last host is removed as soon as it deregisters, as with {@link InstanceWatch#trustingEmptyLists}.
 *   <li>Calls fail with {@link NoHosts} without waiting if the first request to the registry has failed.
 *   <li>Calls are not throttled, and a rejected call is retried only if another host is left to try.
 * </ul>
 *
 * <p>Thread-safe.
 *
 * @hidden
 */
@Internal
public final class Relay implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Relay.class);

    private final Feed feed;
    private final Caller caller;

    private Relay(Feed feed, Caller caller) {
        this.feed = feed;
        this.caller = caller;
    }

    /**
     * Starts watching the target.
     *
     * @param usable selects the instances that the proxy can call
     * @param timer runs periodic maintenance; may be shared, and is not closed with the relay
     * @throws InvalidArgument if a tag of the target is invalid
     */
    public static Relay of(
            RegistryClient registry,
            CallTarget target,
            CallerConfig config,
            Predicate<Instance> usable,
            Scheduler timer) {
        Feed feed = new Feed(listener -> InstanceWatch.trustingEmptyLists(registry, target, listener), usable);
        return start(feed, target, config, timer);
    }

    /** Starts watching the hosts that a copy selects. */
    public static Relay of(
            SemanticCopy copy, HostQuery query, CallerConfig config, Predicate<Instance> usable, Scheduler timer) {
        Feed feed = new Feed(listener -> InstanceWatch.trustingEmptyLists(copy, query, listener), usable);
        return start(feed, RegistryFeed.targetOf(query), config, timer);
    }

    private static Relay start(Feed feed, CallTarget target, CallerConfig config, Scheduler timer) {
        // The feed already retains hosts after an outage.
        CallerConfig trusting = config.withSpread(config.spread().withKeepWhenEmpty(Duration.ZERO));
        return new Relay(feed, Caller.sharing(timer, feed, target, trusting));
    }

    /**
     * Makes a call. Invoke it on the call's loop. Cancelling the future abandons the call.
     *
     * @return a future that fails with a {@link CallFailure}
     */
    public <T> CompletableFuture<T> call(Duration timeout, RelayedCall<T> call) {
        return new GuardedCall<>(
                        caller.context(), caller.context(), Idempotency.IDEMPOTENT, timeout, call, call.loop(), false)
                .start();
    }

    /** Returns the number of hosts that take calls, without the backups. */
    public int hostCount() {
        return caller.context().roster().hosts().all().size();
    }

    /** Returns whether the registry has returned a host list. */
    public boolean isListed() {
        return feed.listed;
    }

    /** See {@link InstanceWatch#mayBeIncomplete}. */
    public boolean mayBeIncomplete() {
        return feed.watch.map(InstanceWatch::mayBeIncomplete).orElse(true);
    }

    /** Returns the newest error from the registry, unless it has returned a list since. */
    public Optional<RegistryException> registryError() {
        return feed.watch.flatMap(InstanceWatch::error);
    }

    /** Returns the registry's warnings about terms of the target that are deprecated, mean nothing, or have lost their concept. */
    public List<String> termWarnings() {
        return feed.watch.map(InstanceWatch::termWarnings).orElse(List.of());
    }

    /** Returns a snapshot of the counters. */
    public CallCounters counters() {
        return caller.counters();
    }

    /** Stops watching and makes no further attempts. Idempotent. */
    @Override
    public void close() {
        caller.close();
    }

    private static final class Feed implements HostFeed {
        private final Function<InstanceWatch.Listener, InstanceWatch> watcher;
        private final Predicate<Instance> usable;
        private volatile Map<InstanceId, Integer> preferred = Map.of();
        private volatile boolean listed;
        private volatile boolean started;
        private volatile Optional<InstanceWatch> watch = Optional.empty();

        Feed(Function<InstanceWatch.Listener, InstanceWatch> watcher, Predicate<Instance> usable) {
            this.watcher = watcher;
            this.usable = usable;
        }

        @Override
        public void start(Sink sink) {
            watch = Optional.of(watcher.apply(new InstanceWatch.RelayListener() {
                @Override
                public boolean ranked(List<RankedInstance> instances) {
                    Map<InstanceId, Integer> before = preferred;
                    preferred = HostRoster.preferredById(instances);
                    return !preferred.equals(before);
                }

                @Override
                public void ranking(Ranking ranking) {
                    sink.ranking(ranking.filter(Feed.this::isUsable));
                }

                @Override
                public void changed(List<Instance> instances) {
                    sink.ranked(
                            instances.stream()
                                    .filter(Feed.this::isUsable)
                                    .map(each ->
                                            new RankedInstance(each, List.of(), preferred.getOrDefault(each.id(), 0)))
                                    .toList(),
                            true);
                    listed = true;
                    started = true;
                }

                @Override
                public void failed(RegistryException why) {
                    if (!started) {
                        started = true;
                        sink.listed(List.of(), true);
                    }
                }
            }));
        }

        /** An exception for one instance must not keep the list of the others from being updated. */
        private boolean isUsable(Instance instance) {
            try {
                return usable.test(instance);
            } catch (RuntimeException e) {
                log.warn("cannot tell whether {} is usable; leaving it out", instance.id(), e);
                return false;
            }
        }

        @Override
        public boolean isCatchingUp() {
            return watch.filter(InstanceWatch::isCatchingUp).isPresent();
        }

        @Override
        public void close() {
            watch.ifPresent(InstanceWatch::close);
        }
    }
}
