// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.services.HealthStatusManager;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.router.http.HttpConfig;
import io.tagbahn.router.http.HttpListener;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stock gRPC client and server with the router between them. */
class RouterTest {

    private static HealthCheckRequest about(String service) {
        return HealthCheckRequest.newBuilder().setService(service).build();
    }

    @Test
    void callsStatusesAndStreamsPassThrough(@TempDir Path folder) throws IOException {
        HealthStatusManager health = new HealthStatusManager();
        Server server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(health.getHealthService())
                .build()
                .start();
        HttpConfig proxy = HttpConfig.on(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        try (RegistryCluster cluster = RegistryCluster.start(folder, 1);
                RegistryClient registry = TestClients.connect(cluster.addresses());
                Router router = Router.start(registry, RouterConfig.defaults(), List.of(HttpListener.factory(proxy)))) {
            registry.register("books", "127.0.0.1:" + server.getPort());
            ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                            "127.0.0.1", router.address("http").getPort(), InsecureChannelCredentials.create())
                    .overrideAuthority("books.service.tagbahn")
                    .build();
            try {
                var books = HealthGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);

                assertThat(books.check(about("")).getStatus()).isEqualTo(ServingStatus.SERVING);
                assertThatThrownBy(() -> books.check(about("films")))
                        .isInstanceOf(StatusRuntimeException.class)
                        .hasMessageStartingWith("NOT_FOUND");
                var updates = books.watch(about(""));
                assertThat(updates.next().getStatus()).isEqualTo(ServingStatus.SERVING);
                health.setStatus("", ServingStatus.NOT_SERVING);
                assertThat(updates.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
            } finally {
                channel.shutdownNow();
            }
        } finally {
            server.shutdownNow();
        }
    }
}
