// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.client.resilience.WeightedChoice;
import io.tagbahn.model.Instance;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a connection to each instance, and spreads calls over the ready ones by weight. A change of weight keeps the
 * connection. Confined to the channel's synchronization context; calls read an immutable picker.
 *
 * <p>A channel that is new or was idle opens all connections at once. The first one to become ready would get every
 * waiting call, even if it leads to a canary. Calls therefore wait briefly until most of the weight is connected.
 *
 * <p>The backups of a selection form further tiers. A tier is connected and called only once all better ones are unreachable.
 */
final class WeightedLoadBalancer extends LoadBalancer {

    /** With this part of the weight connected, no instance exceeds its share by more than a fifth. */
    private static final double READY_SHARE_MIN = 5.0 / 6;

    /** How long calls wait for further connections once one is ready. It bounds the delay that a silent host causes. */
    private static final long CONNECTIONS_WAIT_MILLIS = 250;

    /** How long calls wait for a tier's first connection before the next tier is tried too. */
    private static final long FAILOVER_MILLIS = 1_000;

    /** The longest pause between connection attempts. gRPC's own grows to two minutes, but the registry soon removes a dead host. */
    private static final long RECONNECT_MILLIS_MAX = 1_000;

    private static final ConnectivityStateInfo DISPLACED = ConnectivityStateInfo.forTransientFailure(
            Status.UNAVAILABLE.withDescription("another service has registered at the address of the instance"));

    private final Helper helper;
    private final Map<Set<SocketAddress>, Backend> backends = new LinkedHashMap<>();
    private final AtomicLong turn = new AtomicLong(ThreadLocalRandom.current().nextLong());
    private Refusals refusals = Refusals.NONE;
    /** Whether calls go to the ready connections. A serving channel never waits for further ones. */
    private boolean serving;

    private SynchronizationContext.@Nullable ScheduledHandle waitTimer;

    /** The last tier that may get calls now. The selected instances are tier 0. */
    private int activeTier;

    private SynchronizationContext.@Nullable ScheduledHandle failoverTimer;

    private static final class Backend {
        /** Replaced only while the backend has failed. */
        volatile Subchannel subchannel;

        /** The instances at the address. */
        final List<Instance> instances = new ArrayList<>();

        /** Counts the reports of its subchannels, so that a late verdict of the registry can be ignored. */
        long reports;

        /** Replaces a failed subchannel, or verifies a connected one again. */
        SynchronizationContext.@Nullable ScheduledHandle reconnectTimer;

        ConnectivityStateInfo state = ConnectivityStateInfo.forNonError(ConnectivityState.CONNECTING);
        int weight;
        int tier;
        boolean isStarted;

        Backend(Subchannel subchannel) {
            this.subchannel = subchannel;
        }

        void cancelReconnect() {
            if (reconnectTimer != null) {
                reconnectTimer.cancel();
                reconnectTimer = null;
            }
        }

        void shutdown() {
            reports++;
            cancelReconnect();
            subchannel.shutdown();
        }
    }

    WeightedLoadBalancer(Helper helper) {
        this.helper = helper;
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
        if (resolved.getAddresses().isEmpty()) {
            Status error = Status.UNAVAILABLE.withDescription("the name resolver returned no address");
            handleNameResolutionError(error);
            return error;
        }
        Map<Set<SocketAddress>, Backend> previous = new LinkedHashMap<>(backends);
        backends.clear();
        previous.values().forEach(backend -> {
            backend.weight = 0;
            backend.instances.clear();
        });
        refusals = Objects.requireNonNullElse(resolved.getAttributes().get(TagbahnAttributes.REFUSALS), Refusals.NONE);
        List<List<EquivalentAddressGroup>> tiers = new ArrayList<>(List.of(resolved.getAddresses()));
        tiers.addAll(Objects.requireNonNullElse(resolved.getAttributes().get(TagbahnAttributes.BACKUPS), List.of()));
        for (int tier = 0; tier < tiers.size(); tier++) {
            for (EquivalentAddressGroup group : tiers.get(tier)) {
                Backend backend = backends.computeIfAbsent(
                        Set.copyOf(group.getAddresses()),
                        key -> Objects.requireNonNullElseGet(previous.remove(key), () -> create(key, group)));
                Optional.ofNullable(group.getAttributes().get(TagbahnAttributes.INSTANCE_ID))
                        .map(refusals.instances()::get)
                        .ifPresent(backend.instances::add);
                if (backend.weight == 0 || backend.tier == tier) { // an address counts only in its best tier
                    backend.tier = tier;
                    backend.weight += Objects.requireNonNullElse(
                            group.getAttributes().get(TagbahnAttributes.WEIGHT), Instance.WEIGHT_DEFAULT);
                }
            }
        }
        publish();
        previous.values().forEach(Backend::shutdown);
        return Status.OK;
    }

    private Backend create(Set<SocketAddress> key, EquivalentAddressGroup group) {
        Backend backend = new Backend(newSubchannel(group));
        listen(key, backend);
        return backend;
    }

    private Subchannel newSubchannel(EquivalentAddressGroup group) {
        return helper.createSubchannel(
                CreateSubchannelArgs.newBuilder().setAddresses(group).build());
    }

    private void listen(Set<SocketAddress> key, Backend backend) {
        Subchannel subchannel = backend.subchannel;
        subchannel.start(state -> {
            if (backend.equals(backends.get(key)) && subchannel.equals(backend.subchannel)) {
                backend.cancelReconnect();
                backend.reports++;
                if (state.getState() == ConnectivityState.TRANSIENT_FAILURE) {
                    backend.instances.forEach(refusals.hosts()::refused);
                    long pause = ThreadLocalRandom.current().nextLong(RECONNECT_MILLIS_MAX / 2, RECONNECT_MILLIS_MAX);
                    backend.reconnectTimer = after(pause, () -> reconnect(key, backend));
                }
                if (state.getState() == ConnectivityState.READY
                        && backend.instances.stream().anyMatch(refusals.hosts()::follows)) {
                    verify(backend);
                } else {
                    changed(backend, state);
                }
            }
        });
    }

    /** Asks whether a connection that follows a refusal leads to another service. */
    private void verify(Backend backend) {
        long reports = backend.reports;
        List<CompletableFuture<Boolean>> verdicts =
                backend.instances.stream().map(refusals.hosts()::isDisplaced).toList();
        var _ = CompletableFuture.allOf(verdicts.toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(
                        () -> {
                            if (backend.reports == reports) {
                                verified(
                                        backend,
                                        !verdicts.isEmpty() && verdicts.stream().allMatch(CompletableFuture::join));
                            }
                        },
                        helper.getSynchronizationContext());
    }

    private void verified(Backend backend, boolean isDisplaced) {
        if (!isDisplaced) {
            backend.instances.forEach(refusals.hosts()::answered);
        }
        if (backend.instances.stream().anyMatch(refusals.hosts()::follows)) {
            backend.reconnectTimer = after(RefusedHosts.RECHECK.toMillis(), () -> verify(backend));
        }
        ConnectivityStateInfo state =
                isDisplaced ? DISPLACED : ConnectivityStateInfo.forNonError(ConnectivityState.READY);
        if (!state.equals(backend.state)) {
            changed(backend, state);
        }
    }

    /** Replaces a failed subchannel, because a policy has no way to reset its backoff. */
    private void reconnect(Set<SocketAddress> key, Backend backend) {
        Subchannel next = newSubchannel(backend.subchannel.getAddresses());
        backend.shutdown();
        backend.subchannel = next;
        listen(key, backend);
        next.requestConnection();
    }

    private void changed(Backend backend, ConnectivityStateInfo state) {
        ConnectivityState now = state.getState();
        if (now == ConnectivityState.IDLE) {
            backend.subchannel.requestConnection();
        }
        // A backend counts as failed until it is ready, so that calls fail at once instead of waiting for each new
        // attempt.
        if (backend.state.getState() != ConnectivityState.TRANSIENT_FAILURE
                || now == ConnectivityState.READY
                || now == ConnectivityState.TRANSIENT_FAILURE) {
            backend.state = state;
            publish();
        }
        if (now == ConnectivityState.IDLE || now == ConnectivityState.TRANSIENT_FAILURE) {
            helper.refreshNameResolution();
        }
    }

    /** Moves on from tiers that have failed, and returns to a better one as soon as it is connected. */
    private void chooseTier() {
        int before = activeTier;
        int last = backends.values().stream()
                .mapToInt(backend -> backend.tier)
                .max()
                .orElse(0);
        int firstReady = firstTier(state -> state == ConnectivityState.READY).orElse(last);
        int firstNotFailed =
                firstTier(state -> state != ConnectivityState.TRANSIENT_FAILURE).orElse(last);
        activeTier = Math.min(Math.max(activeTier, firstNotFailed), firstReady);
        boolean isWaiting = activeTier < firstReady;
        if (!isWaiting || activeTier != before) {
            cancelFailover();
        }
        if (isWaiting && failoverTimer == null) {
            failoverTimer = after(FAILOVER_MILLIS, this::failOver);
        }
        for (Backend backend : backends.values()) {
            if (backend.tier <= activeTier && !backend.isStarted) {
                backend.isStarted = true;
                backend.subchannel.requestConnection();
            }
        }
    }

    private OptionalInt firstTier(Predicate<ConnectivityState> hasState) {
        return backends.values().stream()
                .filter(backend -> hasState.test(backend.state.getState()))
                .mapToInt(backend -> backend.tier)
                .min();
    }

    private void failOver() {
        failoverTimer = null;
        activeTier++;
        publish();
    }

    private void cancelFailover() {
        if (failoverTimer != null) {
            failoverTimer.cancel();
            failoverTimer = null;
        }
    }

    private SynchronizationContext.ScheduledHandle after(long millis, Runnable task) {
        return helper.getSynchronizationContext()
                .schedule(task, millis, TimeUnit.MILLISECONDS, helper.getScheduledExecutorService());
    }

    private void publish() {
        chooseTier();
        List<Backend> ready = in(ConnectivityState.READY);
        List<Backend> failed = in(ConnectivityState.TRANSIENT_FAILURE);
        long reachableWeight =
                weightOf(ready) + weightOf(in(ConnectivityState.CONNECTING)) + weightOf(in(ConnectivityState.IDLE));
        serving = !ready.isEmpty() && (serving || weightOf(ready) >= READY_SHARE_MIN * reachableWeight);
        if (serving || ready.isEmpty()) {
            cancelWait();
        } else if (waitTimer == null) {
            waitTimer = after(CONNECTIONS_WAIT_MILLIS, this::endWait);
        }
        if (serving) {
            WeightedChoice<Backend> choice = new WeightedChoice<>(ready, backend -> backend.weight);
            helper.updateBalancingState(ConnectivityState.READY, new SubchannelPicker() {
                @Override
                public PickResult pickSubchannel(PickSubchannelArgs args) {
                    return PickResult.withSubchannel(choice.at(turn.getAndIncrement()).subchannel);
                }
            });
        } else if (failed.size() < backends.size()) {
            helper.updateBalancingState(ConnectivityState.CONNECTING, new FixedResultPicker(PickResult.withNoResult()));
        } else {
            fail(failed.get(0).state.getStatus());
        }
    }

    private void endWait() {
        serving = true;
        publish();
    }

    private void cancelWait() {
        if (waitTimer != null) {
            waitTimer.cancel();
            waitTimer = null;
        }
    }

    private static long weightOf(Collection<Backend> backends) {
        return backends.stream().mapToLong(backend -> backend.weight).sum();
    }

    private List<Backend> in(ConnectivityState state) {
        return backends.values().stream()
                .filter(backend -> backend.tier <= activeTier && backend.state.getState() == state)
                .toList();
    }

    @Override
    public void handleNameResolutionError(Status error) {
        if (in(ConnectivityState.READY).isEmpty()) {
            fail(error);
        }
    }

    private void fail(Status error) {
        helper.updateBalancingState(
                ConnectivityState.TRANSIENT_FAILURE, new FixedResultPicker(PickResult.withError(error)));
    }

    @Override
    public void shutdown() {
        cancelFailover();
        cancelWait();
        backends.values().forEach(Backend::shutdown);
        backends.clear();
    }
}
