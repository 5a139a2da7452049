// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Jitter;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Unreachable;
import io.tagbahn.rpc.PingPace;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.wire.WireContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.thrift.TBase;

/**
 * The connections that carry long polls to one node. Thread-safe.
 *
 * <p>A node stops reading a connection that has too many calls in flight, and it keeps a poll until the wait ends, even if
 * the poll was cancelled here. Polls are therefore spread over as many connections as they need.
 *
 * <p>A frozen node looks like one that has no changes to report. Each connection with polls is therefore pinged. If a ping
 * times out, the connection closes as silent, and its polls fail over. The {@link PingPace} gives a busy node more time.
 */
public final class ThriftPolls {

    static final int CONNECTIONS_MAX = 64;

    /** One connection and its polls. The counts are guarded by the enclosing object. */
    private static final class Lane {
        private final ThriftChannel connection;
        /** Polls that the node holds. */
        private int sent;
        /** Those of them that have not been cancelled. */
        private int awaited;

        Lane(ThriftChannel connection) {
            this.connection = connection;
        }
    }

    private final ThriftDialer dialer;
    private final int pollsPerConnectionMax;
    private final PingPace pace;
    private final Timing timing;

    @GuardedBy("this")
    private final List<Lane> lanes = new ArrayList<>();

    @GuardedBy("this")
    private boolean ticking;

    @GuardedBy("this")
    private boolean closed;

    /** @param callsPendingMax calls in flight per connection, of which one is reserved for the ping */
    public ThriftPolls(ThriftDialer dialer, int callsPendingMax, PingPace pace) {
        this.dialer = dialer;
        this.pollsPerConnectionMax = Math.max(1, callsPendingMax - 1);
        this.pace = pace;
        this.timing = dialer.timing();
    }

    /** Sends a poll. Cancelling the stage gives the poll up. */
    <R extends TBase<?, ?>> CompletionStage<R> call(
            String method, TBase<?, ?> arguments, Supplier<R> newResult, CallContext context) {
        Lane lane;
        try {
            lane = reserve();
        } catch (LocalLimit | Unreachable e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<R> poll = new CompletableFuture<>();
        lane.connection.call(method, arguments, newResult, context).whenComplete((result, error) -> {
            synchronized (this) {
                lane.sent--;
            }
            Futures.complete(poll, result, error);
        });
        CompletionStage<R> stage = poll;
        stage.whenComplete((result, error) -> {
            synchronized (this) {
                lane.awaited--;
            }
        });
        return stage;
    }

    private synchronized Lane reserve() {
        if (closed) {
            throw new Unreachable("the connection to the node is closed");
        }
        Lane lane = lanes.stream()
                .filter(each -> each.sent < pollsPerConnectionMax)
                .findFirst()
                .orElseGet(this::addLane);
        lane.sent++;
        lane.awaited++;
        tickLater();
        return lane;
    }

    @GuardedBy("this")
    private Lane addLane() {
        closeUnused(0);
        if (lanes.size() == CONNECTIONS_MAX) {
            throw new LocalLimit(CONNECTIONS_MAX * pollsPerConnectionMax
                    + " watches are waiting on one node; close some, or raise connection.callsPendingMax");
        }
        Lane lane = new Lane(new ThriftChannel(dialer, ThriftChannel.Traffic.LONG_POLLS));
        lanes.add(lane);
        return lane;
    }

    /** Closes the connections, from this index on, whose polls have all ended or been cancelled. */
    @GuardedBy("this")
    private void closeUnused(int from) {
        for (int i = lanes.size() - 1; i >= from; i--) {
            if (lanes.get(i).awaited == 0) {
                lanes.remove(i).connection.closeLater();
            }
        }
    }

    @GuardedBy("this")
    private void tickLater() {
        if (!ticking) {
            ticking = true;
            closed |= !timing.after(Jitter.shorten(pace.interval(), timing.random()), this::tick);
        }
    }

    private synchronized void tick() {
        ticking = false;
        closeUnused(1);
        for (Lane lane : lanes) {
            if (lane.awaited > 0) {
                ping(lane.connection);
                tickLater();
            }
        }
    }

    private void ping(ThriftChannel connection) {
        CallContext context = CallContext.NONE.withDeadline(pace.timeout());
        var arguments = new Discovery.status_args(WireContext.toWire(context));
        long sentNanos = timing.nowNanos();
        connection
                .call("status", arguments, Discovery.status_result::new, context)
                .whenComplete((result, error) -> {
                    Duration took = Duration.ofNanos(timing.nowNanos() - sentNanos);
                    if (result != null && result.isSetSuccess()) {
                        pace.responded(
                                took, Duration.ofMillis(result.getSuccess().getPingMillis()));
                    } else {
                        pace.failed(took);
                    }
                });
    }

    void close() {
        List<Lane> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(lanes);
            lanes.clear();
        }
        open.forEach(lane -> lane.connection.close());
    }
}
