// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.tagbahn.client.resilience.WeightedChoice;
import io.tagbahn.model.Instance;
import java.net.SocketAddress;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a connection to each instance, and spreads calls over the ready ones by weight. A change of weight keeps the
 * connection. Confined to the channel's synchronization context; calls read an immutable picker.
 *
 * <p>A channel that is new or was idle opens all connections at once. The first one to become ready would get every
 * waiting call, even if it leads to a canary. Calls therefore wait briefly until most of the weight is connected.
 */
final class WeightedLoadBalancer extends LoadBalancer {

    /** With this part of the weight connected, no instance exceeds its share by more than a fifth. */
    private static final double READY_SHARE_MIN = 5.0 / 6;

    /** How long calls wait for further connections once one is ready. It bounds the delay that a silent host causes. */
    private static final long CONNECTIONS_WAIT_MILLIS = 250;

    private final Helper helper;
    private final Map<Set<SocketAddress>, Backend> backends = new LinkedHashMap<>();
    private final AtomicLong turn = new AtomicLong(ThreadLocalRandom.current().nextLong());
    /** Whether calls go to the ready connections. A serving channel never waits for further ones. */
    private boolean serving;

    private SynchronizationContext.@Nullable ScheduledHandle waitTimer;

    private static final class Backend {
        final Subchannel subchannel;
        ConnectivityStateInfo state = ConnectivityStateInfo.forNonError(ConnectivityState.CONNECTING);
        int weight;

        Backend(Subchannel subchannel) {
            this.subchannel = subchannel;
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
        previous.values().forEach(backend -> backend.weight = 0);
        for (EquivalentAddressGroup group : resolved.getAddresses()) {
            Backend backend = backends.computeIfAbsent(
                    Set.copyOf(group.getAddresses()),
                    key -> Objects.requireNonNullElseGet(previous.remove(key), () -> connect(key, group)));
            backend.weight += Objects.requireNonNullElse(
                    group.getAttributes().get(TagbahnAttributes.WEIGHT), Instance.WEIGHT_DEFAULT);
        }
        publish();
        previous.values().forEach(backend -> backend.subchannel.shutdown());
        return Status.OK;
    }

    private Backend connect(Set<SocketAddress> key, EquivalentAddressGroup group) {
        Backend backend = new Backend(helper.createSubchannel(
                CreateSubchannelArgs.newBuilder().setAddresses(group).build()));
        backend.subchannel.start(state -> {
            if (backend.equals(backends.get(key))) {
                changed(backend, state);
            }
        });
        backend.subchannel.requestConnection();
        return backend;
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

    private void publish() {
        List<Backend> ready = in(ConnectivityState.READY);
        List<Backend> failed = in(ConnectivityState.TRANSIENT_FAILURE);
        long reachableWeight = weightOf(backends.values()) - weightOf(failed);
        serving = !ready.isEmpty() && (serving || weightOf(ready) >= READY_SHARE_MIN * reachableWeight);
        if (serving || ready.isEmpty()) {
            cancelWait();
        } else if (waitTimer == null) {
            waitTimer = helper.getSynchronizationContext()
                    .schedule(
                            this::endWait,
                            CONNECTIONS_WAIT_MILLIS,
                            TimeUnit.MILLISECONDS,
                            helper.getScheduledExecutorService());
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
                .filter(backend -> backend.state.getState() == state)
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
        cancelWait();
        backends.values().forEach(backend -> backend.subchannel.shutdown());
        backends.clear();
    }
}
