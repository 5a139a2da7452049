// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.concurrent.Jitter;
import io.tagbahn.model.HostPort;
import io.tagbahn.net.EventLoops;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.HeartbeatQuery;
import io.tagbahn.thrift.LeaseRef;
import io.tagbahn.thrift.Overloaded;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.Signal;
import io.tagbahn.thrift.WatchQuery;
import io.tagbahn.thrift.WatchResult;
import io.tagbahn.thrift.WatchTarget;
import io.tagbahn.wire.WireInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.apache.thrift.TBase;
import org.apache.thrift.TFieldIdEnum;
import org.jspecify.annotations.Nullable;

/**
 * A model of the Java client, which runs a {@link FleetMember} over one connection. It has the Java client's timing but not
 * its threads, so that one process can run thousands. Confined to the only thread of its event loops.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every callback handles the failure itself
final class FleetClient {

    private static final long HEARTBEAT_MILLIS = 10_000;
    private static final long REGISTER_SPREAD_MILLIS = 1_000;
    private static final long REFRESH_MILLIS = 30_000;
    private static final long POLL_PAUSE_MILLIS = 50;
    private static final long BACKOFF_MILLIS_MIN = 100;
    private static final long BACKOFF_MILLIS_MAX = 5_000;
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(30);
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final FleetMember member;
    private final EventLoops loops;
    private final ScheduledExecutorService timer;
    private final SplittableRandom random;
    /** The first one is this client's favourite. */
    private final List<HostPort> nodes;
    /** The last one is in use. The others stay open until their polls have ended. */
    private final List<FleetConnection> connections = new ArrayList<>();

    private final List<Watch> watches = new ArrayList<>();

    private boolean connectionLost;
    private @Nullable LeaseRef lease;
    private @Nullable Future<?> nextHeartbeat;

    FleetClient(FleetMember member, List<HostPort> nodes, EventLoops loops) {
        this.member = member;
        this.loops = loops;
        this.timer = loops.group().next();
        this.random = new SplittableRandom(member.number());
        this.nodes = new ArrayList<>(nodes);
        Collections.shuffle(this.nodes, new Random(random.nextLong()));
        connections.add(connect(this.nodes.get(0)));
    }

    /** Starts at a random time within one heartbeat interval, as in a fleet that has grown over time. */
    void start() {
        after(random.nextLong(HEARTBEAT_MILLIS), () -> {
            register(0);
            for (int watch = 0; watch < FleetMember.WATCHES; watch++) {
                watches.add(new Watch(watch));
            }
            watches.forEach(Watch::poll);
            ping();
            returnToFavourite();
        });
    }

    // ------------------------------------------------------------ the lease

    private void register(int failures) {
        RegisterQuery query = new RegisterQuery(WireInstance.toWire(member.instance()), List.of());
        call(
                "advertise",
                new Discovery.advertise_args(query),
                Discovery.advertise_result::new,
                TIMEOUT,
                result -> {
                    lease = new LeaseRef(
                            result.getSuccess().getInstanceId(),
                            result.getSuccess().getGeneration());
                    renewAfter(random.nextLong(HEARTBEAT_MILLIS / 2, HEARTBEAT_MILLIS));
                },
                pauseMillis -> after(pauseMillis + backoffMillis(failures), () -> register(failures + 1)));
    }

    private void renewAfter(long millis) {
        nextHeartbeat = timer.schedule(this::renew, millis, TimeUnit.MILLISECONDS);
    }

    private void renew() {
        nextHeartbeat = null;
        sendHeartbeat(nodes.size());
    }

    /** A failed attempt is repeated at once on the next node. */
    private void sendHeartbeat(int attempts) {
        call(
                "heartbeat",
                new Discovery.heartbeat_args(new HeartbeatQuery(Collections.singletonList(lease))),
                Discovery.heartbeat_result::new,
                nodes.size() == 1 ? TIMEOUT : TIMEOUT.dividedBy(2),
                result -> {
                    if (result.getSuccess().getUnknown().isEmpty()) {
                        renewAfter(random.nextLong(HEARTBEAT_MILLIS * 4 / 5, HEARTBEAT_MILLIS));
                    } else {
                        member.lostLeases.incrementAndGet();
                        after(random.nextLong(REGISTER_SPREAD_MILLIS), () -> register(0));
                    }
                },
                pauseMillis -> {
                    if (pauseMillis == 0 && attempts > 1) {
                        sendHeartbeat(attempts - 1);
                    } else {
                        renewAfter(pauseMillis + random.nextLong(HEARTBEAT_MILLIS / 2));
                    }
                });
    }

    /** Checks the uptime of the node that has responded first after a lost connection. */
    private void checkForRestart(FleetConnection connection) {
        connectionLost = false;
        connection.status(Duration.ofMillis(500)).whenComplete((status, error) -> {
            boolean restarted = status == null || status.getUptimeMillis() < GRACE_PERIOD.toMillis();
            if (restarted) {
                if (nextHeartbeat != null) {
                    nextHeartbeat.cancel(false);
                    renew();
                }
                watches.forEach(Watch::endBackoff);
            }
        });
    }

    // ------------------------------------------------------------ watches

    private final class Watch {
        private final int index;
        private @Nullable String token;
        private int instances;
        private @Nullable Future<?> endOfGrace;
        private @Nullable Future<?> retry;
        private int failures;

        Watch(int index) {
            this.index = index;
        }

        /** After a failure, the node is asked to respond at once, even if nothing has changed. */
        void poll() {
            retry = null;
            WatchQuery query = new WatchQuery(WatchTarget.serviceTags(List.of(member.watched(index))))
                    .setToken(token)
                    .setWaitMillis(failures == 0 ? WAIT.toMillis() : 0);
            call(
                    "watch",
                    new Discovery.watch_args(query),
                    Discovery.watch_result::new,
                    WAIT.plus(TIMEOUT),
                    result -> responded(result.getSuccess()),
                    pauseMillis -> retry =
                            timer.schedule(this::poll, pauseMillis + backoffMillis(failures++), TimeUnit.MILLISECONDS));
        }

        void endBackoff() {
            if (retry != null) {
                retry.cancel(false);
                poll();
            }
        }

        private void responded(WatchResult result) {
            failures = 0;
            token = result.getToken();
            if (result.isSetTags()) {
                member.results.incrementAndGet();
                listed(result.getTags()
                        .getPeers()
                        .getOrDefault(member.watched(index), List.of())
                        .size());
            }
            member.confirmed(index, instances);
            after(POLL_PAUSE_MILLIS, this::poll);
        }

        private void listed(int count) {
            if (count < instances && endOfGrace == null) {
                endOfGrace =
                        timer.schedule(member.drops::incrementAndGet, GRACE_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
            } else if (count == FleetMember.INSTANCES_PER_SERVICE && endOfGrace != null) {
                endOfGrace.cancel(false);
                endOfGrace = null;
            }
            instances = count;
        }
    }

    // ------------------------------------------------------------ nodes

    private FleetConnection connect(HostPort address) {
        return new FleetConnection(loops, address, random.split(), () -> {
            member.lostConnections.incrementAndGet();
            connectionLost = true;
        });
    }

    private FleetConnection current() {
        return connections.get(connections.size() - 1);
    }

    private void ping() {
        for (FleetConnection connection : List.copyOf(connections)) {
            if (connection != current() && connection.rpc.callsPending() == 0) {
                connections.remove(connection);
                connection.rpc.close();
            } else if (connection.rpc.callsPending() > 0) {
                connection.ping();
            }
        }
        after(
                Jitter.shorten(current().pace.interval(), ThreadLocalRandom.current())
                        .toMillis(),
                this::ping);
    }

    private void returnToFavourite() {
        if (!current().address.equals(nodes.get(0))) {
            FleetConnection probe = connect(nodes.get(0));
            probe.status(TIMEOUT).whenComplete((status, error) -> {
                if (status != null && status.isReady()) {
                    connections.add(probe);
                } else {
                    probe.rpc.close();
                }
            });
        }
        after(random.nextLong(REFRESH_MILLIS / 2, REFRESH_MILLIS), this::returnToFavourite);
    }

    /** @param failed receives the milliseconds for which the node asks the client to pause */
    private <R extends TBase<R, F>, F extends TFieldIdEnum> void call(
            String method,
            TBase<?, ?> arguments,
            Supplier<R> newResult,
            Duration timeout,
            Consumer<R> succeeded,
            IntConsumer failed) {
        FleetConnection connection = current();
        connection.rpc.call(method, arguments, newResult, timeout).whenComplete((result, error) -> {
            if (result != null && result.isSet(result.fieldForId(0))) {
                if (connectionLost) {
                    checkForRestart(connection);
                }
                succeeded.accept(result);
                return;
            }
            member.failedCalls.incrementAndGet();
            if (result != null
                    && result.getFieldValue(result.fieldForId(4)) instanceof Overloaded overloaded
                    && overloaded.getSignal() == Signal.RETRY_AFTER) {
                failed.accept((int) overloaded.getRetryAfterMillis());
                return;
            }
            if (connection == current() && nodes.size() > 1) {
                connections.add(connect(nodes.get((nodes.indexOf(connection.address) + 1) % nodes.size())));
            }
            failed.accept(0);
        });
    }

    private long backoffMillis(int failures) {
        long capMillis = Math.min(BACKOFF_MILLIS_MAX, BACKOFF_MILLIS_MIN << Math.min(failures, 10));
        return random.nextLong(capMillis / 2, capMillis + 1);
    }

    private void after(long millis, Runnable task) {
        if (!timer.isShutdown()) {
            timer.schedule(task, millis, TimeUnit.MILLISECONDS);
        }
    }
}
