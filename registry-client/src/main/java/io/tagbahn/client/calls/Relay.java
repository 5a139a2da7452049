// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.annotation.Internal;
import io.tagbahn.client.HostRetention.Policy;
import io.tagbahn.client.Ranking;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.HostQuery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Caller} for proxies, which serve many targets and clients. It has no thread of its own, and differs in two
 * ways:
 *
 * <ul>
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

    private final RegistryFeed feed;
    private final Caller caller;

    private Relay(
            RegistryFeed feed, CallTarget target, CallerConfig config, Predicate<Instance> usable, Scheduler timer) {
        this.feed = feed;
        this.caller = Caller.started(
                new UsableHosts(feed, usable),
                target,
                config,
                FailureKind::of,
                CallListener.NONE,
                timer,
                Runnable::run,
                () -> {},
                Caller.TICKER,
                Caller.RANDOM);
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
        return new Relay(
                new RegistryFeed(registry, target, Policy.CALLS, config.spread().keepWhenEmpty()),
                target,
                config,
                usable,
                timer);
    }

    /** Starts watching the hosts that a copy selects. */
    public static Relay of(
            SemanticCopy copy, HostQuery query, CallerConfig config, Predicate<Instance> usable, Scheduler timer) {
        RegistryFeed feed =
                new RegistryFeed(copy, query, Policy.CALLS, config.spread().keepWhenEmpty());
        return new Relay(feed, RegistryFeed.targetOf(query), config, usable, timer);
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
        return feed.delivered().isPresent();
    }

    /** See {@link InstanceWatch#mayBeIncomplete}. */
    public boolean mayBeIncomplete() {
        return feed.mayBeIncomplete();
    }

    /** Returns the newest error from the registry, unless it has returned a list since. */
    public Optional<RegistryException> registryError() {
        return feed.error();
    }

    /** Returns the registry's warnings about terms of the target that are deprecated, mean nothing, or have lost their concept. */
    public List<String> termWarnings() {
        return feed.termWarnings();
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

    private record UsableHosts(RegistryFeed feed, Predicate<Instance> usable) implements HostFeed {
        @Override
        public void start(Sink sink) {
            feed.start(new Sink() {
                @Override
                public void listed(HostList list) {
                    sink.listed(list.usable(UsableHosts.this::isUsable));
                }

                @Override
                public void unavailable(RegistryException why) {
                    if (feed.delivered().isEmpty()) {
                        sink.listed(HostList.of(List.of(), Ranking.NONE));
                    }
                }
            });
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
        public boolean isCatchingUp(long nanos) {
            return feed.isCatchingUp(nanos);
        }

        @Override
        public void close() {
            feed.close();
        }
    }
}
