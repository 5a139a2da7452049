// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.calls.CallCounters;
import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.CallListener;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.client.internal.hosts.HostRetention.Policy;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.internal.runtime.ClientEngine;
import io.tagbahn.client.internal.runtime.CopyEngine;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * A {@code Caller} for proxies, which serve many targets and clients. It has no thread of its own, and differs in two
 * ways:
 *
 * <ul>
 *   <li>Calls fail with {@link NoHosts} without waiting if the first request to the registry has failed.
 *   <li>Calls are not throttled, and a rejected call is retried only if another host is left to try.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class Relay implements AutoCloseable {

    private final UsableHosts hosts;
    private final FeedStatus status;
    private final CallerRuntime caller;

    /** Present for a selection. */
    private final Optional<CopyEngine> copy;

    private final AtomicInteger waitingLists = new AtomicInteger();

    private Relay(
            UsableHosts hosts,
            FeedStatus status,
            Optional<CopyEngine> copy,
            CallTarget target,
            CallerConfig config,
            Scheduler timer) {
        this.hosts = hosts;
        this.status = status;
        this.copy = copy;
        this.caller = CallerRuntime.started(
                hosts,
                target,
                config,
                FailureKind::of,
                CallListener.NONE,
                timer,
                Runnable::run,
                () -> {},
                CallerRuntime.TICKER,
                CallerRuntime.RANDOM);
    }

    /**
     * Starts watching the target.
     *
     * @param usable selects the instances that the proxy can call
     * @param timer runs periodic maintenance; may be shared, and is not closed with the relay
     * @throws InvalidArgument if a tag of the target is invalid
     */
    public static Relay of(
            ClientEngine registry,
            CallTarget target,
            CallerConfig config,
            Predicate<Instance> usable,
            Scheduler timer) {
        RegistryFeed feed =
                new RegistryFeed(registry, target, Policy.CALLS, config.spread().keepWhenEmpty());
        return new Relay(new UsableHosts(feed, usable), feed, Optional.empty(), target, config, timer);
    }

    /** Starts watching the hosts that a copy selects. */
    public static Relay of(
            CopyEngine copy,
            DeclaredSelection selection,
            CallerConfig config,
            Predicate<Instance> usable,
            Scheduler timer) {
        Duration gracePeriod = config.spread().keepWhenEmpty();
        if (selection.takesValues()) {
            SparqlSelector template = (SparqlSelector) selection.query();
            CopyFeed feed = new CopyFeed(copy, template, gracePeriod, /* followsQuery= */ false);
            FeedStatus status = new TemplateStatus(copy, template, feed);
            return new Relay(
                    new UsableHosts(feed, usable), status, Optional.of(copy), selection.target(), config, timer);
        }
        RegistryFeed feed = new RegistryFeed(copy, selection.query(), Policy.CALLS, gracePeriod);
        return new Relay(new UsableHosts(feed, usable), feed, Optional.of(copy), selection.target(), config, timer);
    }

    /**
     * Makes a call. Invoke it on the call's loop. Cancelling the future abandons the call.
     *
     * @return a future that fails with a {@link CallFailure}
     */
    public <T> CompletableFuture<T> call(Duration timeout, RelayedCall<T> call) {
        return call(caller.context(), timeout, call);
    }

    /**
     * Makes a call to the hosts that the values of a request select.
     *
     * @param isNew whether the values may be part of a flood. Their query then gives way to all others
     */
    public <T> CompletableFuture<T> call(SparqlSelector values, boolean isNew, Duration timeout, RelayedCall<T> call) {
        return call(caller.values().destination(values, urgencyOf(isNew)), timeout, call);
    }

    private <T> CompletableFuture<T> call(Destination destination, Duration timeout, RelayedCall<T> call) {
        return new GuardedCall<>(
                        caller.context(), destination, Idempotency.IDEMPOTENT, timeout, call, call.loop(), false)
                .start();
    }

    /**
     * Returns the rows of the selected providers that the proxy could call, best first. The future completes on any thread. Cancelling it
     * skips the query of new values, unless that has started.
     */
    public CompletableFuture<List<ProviderRow>> rows(SparqlSelector values, boolean isNew) {
        CompletableFuture<SemanticAnswer> answer = copy.orElseThrow().lookUp(values, urgencyOf(isNew));
        if (isNew) {
            waitingLists.incrementAndGet();
            var _ = answer.whenComplete((_, _) -> waitingLists.decrementAndGet());
        }
        return Futures.cancelling(answer, answer.thenApply(found -> usableRows(values, found)));
    }

    private static Urgency urgencyOf(boolean isNew) {
        return isNew ? Urgency.LOW_PRIORITY : Urgency.AWAITED;
    }

    private List<ProviderRow> usableRows(SparqlSelector values, SemanticAnswer answer) {
        if (status instanceof TemplateStatus template) {
            template.logWarnings(values, answer.diagnostics());
        }
        List<SemanticMatch> usable = answer.matches().stream()
                .filter(match ->
                        match.instances().stream().anyMatch(host -> host.canTakeCalls() && hosts.isUsable(host)))
                .toList();
        return new SemanticAnswer(usable, answer.ontologyVersion(), answer.degraded(), List.of()).rows();
    }

    /** Returns the number of requests with new values whose query has not ended. */
    public int waitingNewValues() {
        return caller.values().waitingNewValues() + waitingLists.get();
    }

    /** Returns the number of hosts that take calls, without the backups. If requests bring values, it counts those that recent values select. */
    public int hostCount() {
        return status instanceof TemplateStatus
                ? caller.hosts().size()
                : caller.context().roster().hosts().all().size();
    }

    /** Returns whether the registry has returned a host list. */
    public boolean isListed() {
        return status.isListed();
    }

    /** See {@code InstanceWatch.mayBeIncomplete}. */
    public boolean mayBeIncomplete() {
        return status.mayBeIncomplete();
    }

    /** Returns the newest error from the registry, unless it has returned a list since. */
    public Optional<RegistryException> registryError() {
        return status.error();
    }

    /** Returns the registry's warnings about terms of the target that are deprecated, mean nothing, or have lost their concept. */
    public List<String> termWarnings() {
        return status.termWarnings();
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
}
