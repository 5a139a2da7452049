// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.tagbahn.client.RegistrationListener;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The registry's health checks with the health service that comes with grpc-java. */
class HealthCheckTest {

    private static final String BOOKS = "books.v1.Books";

    @TempDir
    private Path folder;

    private final HealthStatusManager health = new HealthStatusManager();
    private RegistryCluster cluster;
    private RegistryClient registry;
    private Server server;

    @BeforeEach
    void start() throws IOException {
        cluster = RegistryCluster.start(folder, 1);
        registry = TestClients.connect(cluster.addresses());
        server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(health.getHealthService())
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
        registry.close();
        cluster.close();
    }

    private void register(String name, String grpcService) {
        HealthCheck check = HealthCheck.of(new HealthProbe.Grpc(grpcService))
                .every(HealthCheck.INTERVAL_MIN)
                .withTimes(1, 2);
        Instance instance = Instance.of(new ServiceName(name), HostPort.parse("127.0.0.1:" + server.getPort()))
                .withCheck(check);
        registry.keepRegistered(instance, List.of(), RegistrationListener.NONE)
                .registered()
                .toCompletableFuture()
                .join();
    }

    private boolean isHandedOut(String name) {
        try {
            return !registry.discover(name).instances().isEmpty();
        } catch (NoPeersAvailable e) {
            return false;
        }
    }

    private void awaitHandedOut(String name, boolean handedOut) {
        await().until(() -> isHandedOut(name) == handedOut);
    }

    @Test
    void serverIsDiscoverableWhileServing() {
        register("whole", "");
        register("books", BOOKS); // the server does not know this service yet
        awaitHandedOut("books", false);
        assertThat(isHandedOut("whole"))
                .as("its health is SERVING from the start")
                .isTrue();

        health.setStatus(BOOKS, ServingStatus.SERVING);
        awaitHandedOut("books", true);

        health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.NOT_SERVING);
        awaitHandedOut("whole", false);
        assertThat(isHandedOut("books")).as("is asked for by its own name").isTrue();

        health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.SERVING);
        awaitHandedOut("whole", true);

        health.enterTerminalState(); // as on server shutdown: NOT_SERVING regardless of later updates
        awaitHandedOut("whole", false);
        awaitHandedOut("books", false);
    }

    @Test
    void stoppedServerIsNotDiscoverableDespiteALiveLease() {
        register("whole", "");
        assertThat(isHandedOut("whole")).isTrue();
        server.shutdownNow();
        awaitHandedOut("whole", false);
    }
}
