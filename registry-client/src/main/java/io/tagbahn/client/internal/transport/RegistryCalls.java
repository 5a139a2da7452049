// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.CallConfig;
import io.tagbahn.client.internal.transport.CallDispatcher.Call;
import io.tagbahn.client.internal.transport.CallDispatcher.Kind;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The kinds of call that a client or one of its views makes to the registry. Each kind has its timeout, its criticality and
 * its part of the retry budget. The {@link CallDispatcher}, which all views share, makes the attempts.
 */
public final class RegistryCalls {

    private final CallDispatcher dispatcher;
    private final ContextSource context;

    public RegistryCalls(
            NodePicker nodes,
            CallConfig config,
            ContextSource context,
            RestartDetector restarts,
            Timing timing,
            ClientCounters counters) {
        this(new CallDispatcher(nodes, config, restarts, timing, counters), context);
    }

    private RegistryCalls(CallDispatcher dispatcher, ContextSource context) {
        this.dispatcher = dispatcher;
        this.context = context;
    }

    public ClientCounters counters() {
        return dispatcher.counters;
    }

    /** Returns a sender of calls with another context. It shares this one's nodes, budgets and throttles. */
    public RegistryCalls withContext(ContextSource newContext) {
        return new RegistryCalls(dispatcher, newContext);
    }

    public <T> CompletableFuture<T> read(NodeCall<T> call) {
        return call(dispatcher.config.readTimeout(), Criticality.NORMAL, call);
    }

    public <T> CompletableFuture<T> write(NodeCall<T> call) {
        return call(dispatcher.config.writeTimeout(), Criticality.NORMAL, call);
    }

    public RestartDetector restarts() {
        return dispatcher.restarts;
    }

    public MajorityTracker majority() {
        return dispatcher.majority;
    }

    /** Makes a read that may share its call with equal ones. */
    public <T> CompletableFuture<T> lookup(LookupQuery<T> query) {
        Duration timeout = dispatcher.config.readTimeout();
        Call<T> call = new Call<>(Kind.LOOKUP, timeout, Criticality.NORMAL, new NodeAffinity(), context, query::send);
        return dispatcher.sendShared(query, call);
    }

    /** Makes a periodic background read that no caller waits for. */
    public <T> CompletableFuture<T> refresh(NodeCall<T> call) {
        return send(Kind.REFRESH, dispatcher.config.readTimeout(), Criticality.NORMAL, new NodeAffinity(), call);
    }

    /** Like {@link #refresh}, for a call that the registry may shed first. */
    <T> CompletableFuture<T> housekeeping(Duration timeout, NodeCall<T> call) {
        return send(Kind.HOUSEKEEPING, timeout, Criticality.SHEDDABLE, new NodeAffinity(), call);
    }

    /** Makes a call that succeeds, or fails with a {@link RegistryException}, by its deadline. */
    public <T> CompletableFuture<T> call(Duration timeout, Criticality criticality, NodeCall<T> call) {
        return send(Kind.ORDINARY, timeout, criticality, new NodeAffinity(), call);
    }

    /** Makes a call that is pinned to the node of the previous call. */
    public <T> CompletableFuture<T> pinnedCall(Duration timeout, NodeAffinity affinity, NodeCall<T> call) {
        return send(Kind.ORDINARY, timeout, Criticality.NORMAL, affinity, call);
    }

    /** Makes a long poll that is pinned to the node of the previous poll. Cancelling the future gives it up. */
    public <T> CompletableFuture<T> longPoll(Duration timeout, NodeAffinity affinity, NodeCall<T> call) {
        return send(Kind.LONG_POLL, timeout, Criticality.NORMAL, affinity, call);
    }

    private <T> CompletableFuture<T> send(
            Kind kind, Duration timeout, Criticality criticality, NodeAffinity affinity, NodeCall<T> call) {
        return dispatcher.send(new Call<>(kind, timeout, criticality, affinity, context, call));
    }

    /** Stops further attempts and fails the calls waiting for one. Does not close the connections. */
    public void close() {
        dispatcher.close();
    }
}
