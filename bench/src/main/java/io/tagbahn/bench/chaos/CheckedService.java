// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Tag;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;

/**
 * Health-checked instances that share one port. An instance still returned after the port closes has lost its health
 * check.
 */
final class CheckedService implements AutoCloseable {

    private static final int INSTANCES = 20;
    private static final String TAG = "urn:checked";
    private static final Duration LEASE = Duration.ofMinutes(60);
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final Duration OUT_MAX = Duration.ofSeconds(20);

    private final RegistryClient services;
    private final ServerSocket port;
    private volatile boolean accepting = true;

    CheckedService(RegistryClient services) {
        this.services = services;
        try {
            this.port = new ServerSocket(0, 10 * INSTANCES, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread acceptor = new Thread(this::accept, "chaos-checked");
        acceptor.setDaemon(true);
        acceptor.start();
    }

    private void accept() {
        try {
            while (true) {
                port.accept().close();
            }
        } catch (IOException closed) {
            accepting = false;
        }
    }

    void register() {
        HealthCheck check =
                HealthCheck.of(new HealthProbe.Tcp()).every(INTERVAL).withTimes(1, 1);
        HostPort address = HostPort.parse("127.0.0.1:" + port.getLocalPort());
        for (int i = 0; i < INSTANCES; i++) {
            Instance instance = Instance.of(Fleet.service("checked"), address)
                    .withId(new InstanceId("checked-" + i))
                    .withCheck(check);
            services.advertise(Requests.replace(instance, List.of(Tag.parse(TAG)), LEASE));
        }
    }

    private int countReturned() {
        try {
            return services.tagDiscover(TAG)
                    .instances()
                    .getOrDefault(TAG, List.of())
                    .size();
        } catch (RegistryException e) {
            return 0;
        }
    }

    /** Stops the service and reports whether the registry stops returning its instances. */
    Finding finding(String scenario) {
        int before = accepting ? countReturned() : 0;
        close();
        long closedNanos = System.nanoTime();
        Waiting.until(() -> countReturned() == 0, OUT_MAX);
        int left = countReturned();
        return Finding.of(
                scenario,
                new Figures()
                        .with("what", "checks of instances that were registered before one went back")
                        .with("instances", INSTANCES)
                        .with("handedOut", before)
                        .withMillis("outMillis", System.nanoTime() - closedNanos)
                        .with("checksLost", left),
                "all instances are returned while healthy; no health check is lost",
                before == INSTANCES && left == 0);
    }

    @Override
    public void close() {
        try {
            port.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
