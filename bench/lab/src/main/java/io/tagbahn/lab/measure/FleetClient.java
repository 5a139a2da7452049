// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.HeartbeatQuery;
import io.tagbahn.thrift.LeaseRef;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.WatchQuery;
import io.tagbahn.thrift.WatchResult;
import io.tagbahn.thrift.WatchTarget;
import io.tagbahn.wire.WireInstance;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * One instance of a service, which renews its lease and watches five other services over its own connection. It has the
 * Java client's timing but not its threads, so that one process can run thousands. It learns of a restart from its next
 * heartbeat.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every callback handles the failure itself
final class FleetClient {

    private static final int WATCHES = 5;
    private static final int INSTANCES_PER_SERVICE = 10;
    private static final long HEARTBEAT_MILLIS = 10_000;
    private static final long POLL_PAUSE_MILLIS = 50;
    private static final long BACKOFF_MILLIS_MIN = 100;
    private static final long BACKOFF_MILLIS_MAX = 5_000;
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final int number;
    private final int services;
    private final RpcClient connection;
    private final ScheduledExecutorService timer;
    private final SplittableRandom random;
    private final AtomicInteger failures = new AtomicInteger();
    /** For each watch, when it last received all instances. */
    private final AtomicLongArray completeNanos = new AtomicLongArray(WATCHES);

    FleetClient(int number, int clients, RpcClient connection, ScheduledExecutorService timer) {
        this.number = number;
        this.services = clients / INSTANCES_PER_SERVICE;
        this.connection = connection;
        this.timer = timer;
        this.random = new SplittableRandom(number);
    }

    /** Starts at a random time within one heartbeat interval, as in a fleet that has grown over time. */
    void start() {
        after(random.nextLong(HEARTBEAT_MILLIS), () -> {
            register(0);
            for (int watch = 0; watch < WATCHES; watch++) {
                poll(watch, null, 0);
            }
        });
    }

    boolean isCompleteSince(long nanos) {
        for (int watch = 0; watch < WATCHES; watch++) {
            if (completeNanos.get(watch) == 0 || completeNanos.get(watch) - nanos < 0) {
                return false;
            }
        }
        return true;
    }

    void close() {
        connection.close();
    }

    int failures() {
        return failures.get();
    }

    private String service(int offset) {
        return "service-" + (number + offset) % services;
    }

    private void register(int attempts) {
        HostPort address = HostPort.parse("10.0." + number / 250 % 250 + "." + (1 + number % 250) + ":8080");
        RegisterQuery query =
                new RegisterQuery(WireInstance.toWire(Instance.of(new ServiceName(service(0)), address)), List.of());
        connection
                .call("advertise", new Discovery.advertise_args(query), Discovery.advertise_result::new, TIMEOUT)
                .whenComplete((result, error) -> {
                    if (error != null || !result.isSetSuccess()) {
                        retry(attempts, () -> register(attempts + 1));
                    } else {
                        LeaseRef lease = new LeaseRef(
                                result.getSuccess().getInstanceId(),
                                result.getSuccess().getGeneration());
                        after(HEARTBEAT_MILLIS, () -> renew(lease, 0));
                    }
                });
    }

    private void renew(LeaseRef lease, int attempts) {
        Discovery.heartbeat_args call = new Discovery.heartbeat_args(new HeartbeatQuery(List.of(lease)));
        connection
                .call("heartbeat", call, Discovery.heartbeat_result::new, TIMEOUT)
                .whenComplete((result, error) -> {
                    if (error != null || !result.isSetSuccess()) {
                        retry(attempts, () -> renew(lease, attempts + 1));
                    } else if (result.getSuccess().getUnknown().isEmpty()) {
                        after(HEARTBEAT_MILLIS, () -> renew(lease, 0));
                    } else {
                        register(0);
                    }
                });
    }

    private void poll(int watch, @Nullable String token, int attempts) {
        String name = service(1 + watch);
        WatchQuery query = new WatchQuery(WatchTarget.serviceTags(List.of(name))).setWaitMillis(WAIT.toMillis());
        if (token != null) {
            query.setToken(token);
        }
        connection
                .call("watch", new Discovery.watch_args(query), Discovery.watch_result::new, WAIT.plus(TIMEOUT))
                .whenComplete((result, error) -> {
                    if (error != null || !result.isSetSuccess()) {
                        // Without the token, the response shows whether the result is complete.
                        retry(attempts, () -> poll(watch, null, attempts + 1));
                        return;
                    }
                    WatchResult seen = result.getSuccess();
                    if (seen.isSetTags()
                            && seen.getTags()
                                            .getPeers()
                                            .getOrDefault(name, List.of())
                                            .size()
                                    == INSTANCES_PER_SERVICE) {
                        completeNanos.set(watch, System.nanoTime());
                    }
                    after(POLL_PAUSE_MILLIS, () -> poll(watch, seen.getToken(), 0));
                });
    }

    private synchronized void retry(int attempts, Runnable call) {
        failures.incrementAndGet();
        long capMillis = Math.min(BACKOFF_MILLIS_MAX, BACKOFF_MILLIS_MIN << Math.min(attempts, 10));
        after(random.nextLong(capMillis / 2, capMillis + 1), call);
    }

    private void after(long millis, Runnable task) {
        if (!timer.isShutdown()) {
            timer.schedule(task, millis, TimeUnit.MILLISECONDS);
        }
    }
}
