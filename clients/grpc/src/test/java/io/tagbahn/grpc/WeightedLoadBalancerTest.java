// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When the policy releases a channel's first calls. The test controls time and the order of the connections. */
@Tag("extended")
class WeightedLoadBalancerTest {

    private static final ConnectivityStateInfo READY = ConnectivityStateInfo.forNonError(ConnectivityState.READY);
    private static final ConnectivityStateInfo IDLE = ConnectivityStateInfo.forNonError(ConnectivityState.IDLE);

    private final List<LoadBalancer.SubchannelStateListener> connections = new ArrayList<>();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1) {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            return super.schedule(task, 1, TimeUnit.DAYS);
        }
    };
    private final LoadBalancer balancer = new WeightedLoadBalancerProvider().newLoadBalancer(new TestingHelper());
    private ConnectivityState state = ConnectivityState.IDLE;

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void canaryThatConnectsFirstDoesNotGetTheWaitingCalls() {
        resolve(1, 50, 49);
        assertThat(after(0, READY)).isEqualTo(ConnectivityState.CONNECTING);
        assertThat(after(1, READY)).isEqualTo(ConnectivityState.CONNECTING);
        assertThat(after(2, READY)).isEqualTo(ConnectivityState.READY);

        connections.forEach(connection -> connection.onSubchannelState(IDLE));
        assertThat(after(0, READY)).isEqualTo(ConnectivityState.CONNECTING);
    }

    @Test
    void callsWaitNeitherForACanaryNorForAFailedInstance() {
        resolve(1, 50, 49);
        connections.get(1).onSubchannelState(ConnectivityStateInfo.forTransientFailure(Status.UNAVAILABLE));
        assertThat(after(2, READY)).isEqualTo(ConnectivityState.READY);
    }

    @Test
    void waitForASilentHostEnds() {
        resolve(1, 99);
        assertThat(after(0, READY)).isEqualTo(ConnectivityState.CONNECTING);
        List.copyOf(timer.getQueue()).forEach(Runnable::run);
        assertThat(state).isEqualTo(ConnectivityState.READY);
    }

    @Test
    void newInstanceDoesNotHoldUpAServingChannel() {
        resolve(1);
        assertThat(after(0, READY)).isEqualTo(ConnectivityState.READY);
        resolve(1, 99);
        assertThat(state).isEqualTo(ConnectivityState.READY);
    }

    @Test
    void failedConnectionIsReplacedSoThatItsBackoffCannotGrow() {
        ConnectivityStateInfo refused = ConnectivityStateInfo.forTransientFailure(Status.UNAVAILABLE);
        resolve(1);
        for (int connection = 0; connection < 20; connection++) {
            assertThat(after(connection, refused)).isEqualTo(ConnectivityState.TRANSIENT_FAILURE);
            List.copyOf(timer.getQueue()).forEach(Runnable::run);
            assertThat(connections).hasSize(connection + 2);
        }

        assertThat(after(20, READY)).isEqualTo(ConnectivityState.READY);
        assertThat(after(19, refused)).isEqualTo(ConnectivityState.READY);
    }

    private void resolve(int... weights) {
        List<EquivalentAddressGroup> groups = IntStream.range(0, weights.length)
                .mapToObj(i -> new EquivalentAddressGroup(
                        InetSocketAddress.createUnresolved("books.test", 9000 + i),
                        Attributes.newBuilder()
                                .set(TagbahnAttributes.WEIGHT, weights[i])
                                .build()))
                .toList();
        balancer.acceptResolvedAddresses(
                LoadBalancer.ResolvedAddresses.newBuilder().setAddresses(groups).build());
    }

    /** Changes the state of a connection, and returns that of the channel. */
    private ConnectivityState after(int connection, ConnectivityStateInfo change) {
        connections.get(connection).onSubchannelState(change);
        return state;
    }

    private final class TestingHelper extends LoadBalancer.Helper {
        private final SynchronizationContext context = new SynchronizationContext((thread, error) -> {
            throw new AssertionError(error);
        });

        @Override
        public LoadBalancer.Subchannel createSubchannel(LoadBalancer.CreateSubchannelArgs args) {
            return new TestingSubchannel(args.getAddresses());
        }

        @Override
        public void updateBalancingState(ConnectivityState newState, LoadBalancer.SubchannelPicker picker) {
            state = newState;
        }

        @Override
        public SynchronizationContext getSynchronizationContext() {
            return context;
        }

        @Override
        public ScheduledExecutorService getScheduledExecutorService() {
            return timer;
        }

        @Override
        public void refreshNameResolution() {}

        @Override
        public String getAuthority() {
            return "books";
        }

        @Override
        public ManagedChannel createOobChannel(EquivalentAddressGroup group, String authority) {
            throw new UnsupportedOperationException();
        }
    }

    private final class TestingSubchannel extends LoadBalancer.Subchannel {
        private final List<EquivalentAddressGroup> addresses;

        TestingSubchannel(List<EquivalentAddressGroup> addresses) {
            this.addresses = addresses;
        }

        @Override
        public List<EquivalentAddressGroup> getAllAddresses() {
            return addresses;
        }

        @Override
        public void start(LoadBalancer.SubchannelStateListener listener) {
            connections.add(listener);
        }

        @Override
        public void requestConnection() {}

        @Override
        public void shutdown() {}

        @Override
        public Attributes getAttributes() {
            return Attributes.EMPTY;
        }
    }
}
