// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.internal.calls.CallerRuntime;
import io.tagbahn.client.internal.calls.CopyFeed;
import io.tagbahn.client.internal.calls.RegistryFeed;
import io.tagbahn.client.internal.hosts.HostRetention.Policy;
import io.tagbahn.client.internal.runtime.CopyEngine;
import io.tagbahn.client.internal.runtime.SharedCopy;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Calls a service through client-side load balancing. It watches the service's instances ("hosts") in the registry,
 * picks one for each attempt, and applies a deadline, retries, circuit breakers, a bulkhead, outlier ejection and
 * throttling. For HTTP, wrap it in an {@link HttpCaller}. For any other protocol or client, supply the function that
 * sends the request:
 *
 * <pre>{@code
 * Caller books = Caller.of(registry, CallTarget.named("books"));
 * String page = books.call(Idempotency.IDEMPOTENT, host -> http.get(host.address(), "/page/7", host.remaining()));
 * }</pre>
 *
 * <p>To choose among providers by their descriptions, create it {@linkplain #of(RegistryClient, SparqlSelector) with a
 * SPARQL query}, which Apache Jena runs in this process.
 *
 * <p>Use one caller per service and process, because its host statistics and limits cover all of its calls. Close it
 * before the registry client. Thread-safe.
 */
public final class Caller implements AutoCloseable {

    private final CallerRuntime runtime;

    Caller(CallerRuntime runtime) {
        this.runtime = runtime;
    }

    /**
     * Creates a caller with {@link CallerConfig#defaults} and starts watching the target. Calls wait, within their
     * deadline, for the first host list.
     */
    public static Caller of(RegistryClient registry, CallTarget target) {
        return of(registry, target, CallerConfig.defaults());
    }

    /** Creates a caller with the given configuration. */
    public static Caller of(RegistryClient registry, CallTarget target, CallerConfig config) {
        return of(registry, target, config, FailureKind::of, CallListener.NONE);
    }

    /**
     * Creates a caller with a failure classifier and a listener.
     *
     * @param kinds classifies the exception of a failed attempt; {@link FailureKind#of} is the default, and the
     *     fallback if this function throws or returns null
     * @param listener receives the caller's events
     */
    public static Caller of(
            RegistryClient registry,
            CallTarget target,
            CallerConfig config,
            Function<Throwable, FailureKind> kinds,
            CallListener listener) {
        Objects.requireNonNull(registry, "registry");
        Duration gracePeriod = Objects.requireNonNull(config, "config").spread().keepWhenEmpty();
        return new Caller(CallerRuntime.of(
                new RegistryFeed(registry.engine(), target, Policy.CALLS, gracePeriod),
                target,
                config,
                kinds,
                listener));
    }

    /**
     * Creates a caller with {@link CallerConfig#defaults} for the hosts that a SPARQL query selects. It reasons with
     * RDFS over the tags, and otherwise behaves like {@link #of(SemanticCopy, HostQuery)}. Such callers of one client
     * and namespace share a {@link SemanticCopy}, which closes with the last of them. It loads in the background, so
     * call {@link #awaitReady} first.
     *
     * @since 0.6.0
     */
    public static Caller of(RegistryClient registry, SparqlSelector selector) {
        return of(registry, selector, CallerConfig.defaults());
    }

    /**
     * Like {@link #of(RegistryClient, SparqlSelector)}, with the given configuration.
     *
     * @since 0.6.0
     */
    public static Caller of(RegistryClient registry, SparqlSelector selector, CallerConfig config) {
        return of(registry, selector, config, FailureKind::of, CallListener.NONE);
    }

    /**
     * Like {@link #of(RegistryClient, CallTarget, CallerConfig, Function, CallListener)}, for the hosts that a SPARQL
     * query selects.
     *
     * @since 0.10.0
     */
    public static Caller of(
            RegistryClient registry,
            SparqlSelector selector,
            CallerConfig config,
            Function<Throwable, FailureKind> kinds,
            CallListener listener) {
        Objects.requireNonNull(selector, "selector");
        SharedCopy shared =
                Objects.requireNonNull(registry, "registry").engine().acquireCopy();
        try {
            Caller caller = over(shared.copy(), selector, config, kinds, listener);
            caller.runtime.onClose(shared::release);
            return caller;
        } catch (RuntimeException e) {
            shared.release();
            throw e;
        }
    }

    /**
     * Creates a caller with {@link CallerConfig#defaults} for the hosts that inference in the client selects with a
     * {@link MatchQuery} or a {@link SparqlSelector}. Calls wait, within their deadline, for the first host list, so
     * call {@link #awaitReady} first. Close the caller before the copy.
     *
     * <p>{@link SpreadConfig#keepWhenEmpty} applies only to hosts that vanish, not to one that deregisters, is drained
     * or no longer matches.
     *
     * <p>Calls are spread over all selected hosts, so a selector's {@code ORDER BY} steers them only together with
     * {@code LIMIT}. The next ten providers are then backups, which get a call only if no better host can take it.
     * Under {@code LIMIT n}, at most {@code n} providers may have executed one call.
     *
     * <p>If a selector lacks a value, every call must {@linkplain #call(SparqlSelector, Idempotency, HostCall) bring
     * its own}.
     *
     * @throws InvalidArgument if the query is a selector, and the copy's reasoner does not read the tags
     */
    public static Caller of(SemanticCopy copy, HostQuery query) {
        return of(copy, query, CallerConfig.defaults());
    }

    /** Like {@link #of(SemanticCopy, HostQuery)}, with the given configuration. */
    public static Caller of(SemanticCopy copy, HostQuery query, CallerConfig config) {
        return of(copy, query, config, FailureKind::of, CallListener.NONE);
    }

    /** Like {@link #of(SemanticCopy, HostQuery, CallerConfig)}, with a failure classifier and a listener. */
    public static Caller of(
            SemanticCopy copy,
            HostQuery query,
            CallerConfig config,
            Function<Throwable, FailureKind> kinds,
            CallListener listener) {
        return over(Objects.requireNonNull(copy, "copy").engine(), query, config, kinds, listener);
    }

    private static Caller over(
            CopyEngine copy,
            HostQuery query,
            CallerConfig config,
            Function<Throwable, FailureKind> kinds,
            CallListener listener) {
        CallTarget target = RegistryFeed.targetOf(query);
        Duration gracePeriod = Objects.requireNonNull(config, "config").spread().keepWhenEmpty();
        return new Caller(CallerRuntime.of(new CopyFeed(copy, query, gracePeriod), target, config, kinds, listener));
    }

    /** Creates a caller for a fixed list of hosts, without a registry. */
    public static Caller of(List<Instance> hosts, CallTarget target, CallerConfig config) {
        return new Caller(CallerRuntime.of(hosts, target, config));
    }

    /**
     * Waits until a call would need no response from the registry. A caller is also ready if it knows that the target
     * has no hosts.
     *
     * <p>A selector's query has then run once, so the first call does not have to load Jena's code. No host gets a
     * request for this.
     *
     * @return false if the wait timed out. The caller keeps trying
     * @throws RegistryException if the registry refuses the caller, for example because of its token, if the tags do
     *     not fit into the heap, or if the query or the reasoner fails
     * @throws CallRejected if the caller is closed
     * @since 0.6.0
     */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        return runtime.awaitReady(timeout);
    }

    // ------------------------------------------------------------ calls

    /**
     * Makes a blocking call with the configured timeout.
     *
     * @param call runs on this thread, once per attempt
     * @return the function's result, which may be null
     * @throws CallFailure if the call failed; the subtype tells whether a host may have executed it
     * @throws RuntimeException the function's own exception, if it represents the host's response
     *     ({@link FailureKind#ANSWERED}) or a bug in the application
     */
    public <T extends @Nullable Object> T call(Idempotency idempotency, HostCall<T> call) {
        return call(runtime.context().config().timeout(), idempotency, call);
    }

    /** Makes a blocking call with its own timeout, typically what is left of an incoming request's deadline. */
    public <T extends @Nullable Object> T call(Duration timeout, Idempotency idempotency, HostCall<T> call) {
        return runtime.callAt(runtime.ownDestination(), timeout, idempotency, call);
    }

    /**
     * Makes a blocking call to the hosts that a selector chooses, which is typically the caller's own with other
     * values. All calls share the circuit breakers, the retry budget and the bulkhead. A call with new values waits for
     * the query, within its timeout.
     *
     * @throws InvalidArgument if the selector lacks a value, or the caller has no {@link SemanticCopy} that can run it
     * @since 0.10.0
     */
    public <T extends @Nullable Object> T call(SparqlSelector selector, Idempotency idempotency, HostCall<T> call) {
        return call(selector, runtime.context().config().timeout(), idempotency, call);
    }

    /**
     * Like {@link #call(SparqlSelector, Idempotency, HostCall)}, with its own timeout in place of the configured one.
     */
    public <T extends @Nullable Object> T call(
            SparqlSelector selector, Duration timeout, Idempotency idempotency, HostCall<T> call) {
        return runtime.callAt(runtime.destinationOf(selector), timeout, idempotency, call);
    }

    /**
     * Makes a non-blocking call with the configured timeout. Cancelling the stage's future abandons the call.
     *
     * @param call should not block; runs on this thread, or on one of the caller's threads for retries and after a wait
     * @return a stage that completes on the thread that completed the function's stage, or on one of the caller's
     *     threads; it fails with the exceptions that {@link #call} throws
     */
    public <T extends @Nullable Object> CompletionStage<T> callAsync(Idempotency idempotency, AsyncHostCall<T> call) {
        return callAsync(runtime.context().config().timeout(), idempotency, call);
    }

    /** Makes a non-blocking call with its own timeout, typically what is left of an incoming request's deadline. */
    public <T extends @Nullable Object> CompletionStage<T> callAsync(
            Duration timeout, Idempotency idempotency, AsyncHostCall<T> call) {
        return runtime.callAsyncAt(runtime.ownDestination(), timeout, idempotency, call);
    }

    /**
     * The non-blocking form of {@link #call(SparqlSelector, Idempotency, HostCall)}. It throws at once if the selector
     * cannot run.
     *
     * @since 0.10.0
     */
    public <T extends @Nullable Object> CompletionStage<T> callAsync(
            SparqlSelector selector, Idempotency idempotency, AsyncHostCall<T> call) {
        return callAsync(selector, runtime.context().config().timeout(), idempotency, call);
    }

    /**
     * Like {@link #callAsync(SparqlSelector, Idempotency, AsyncHostCall)}, with its own timeout in place of the
     * configured one.
     */
    public <T extends @Nullable Object> CompletionStage<T> callAsync(
            SparqlSelector selector, Duration timeout, Idempotency idempotency, AsyncHostCall<T> call) {
        return runtime.callAsyncAt(runtime.destinationOf(selector), timeout, idempotency, call);
    }

    // ------------------------------------------------------------ monitoring

    /** Returns a snapshot of this caller's counters. */
    public CallCounters counters() {
        return runtime.counters();
    }

    /**
     * Returns a snapshot of the known hosts and their state. It has those that recent values select, but no backups.
     */
    public List<HostView> hosts() {
        return runtime.hosts();
    }

    /** Stops watching and makes no further attempts. Attempts in flight run to completion. Idempotent. */
    @Override
    public void close() {
        runtime.close();
    }

    @Override
    public String toString() {
        return "Caller[" + runtime.context().target() + "]";
    }

    CallerRuntime runtime() {
        return runtime;
    }
}
