// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.server.service.Services;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Losses and retirements outlast the nodes that saw them. */
class LostServicesSimulationTest {

    private final SimulatedCluster cluster = new SimulatedCluster(1, 3);

    private <T> T call(String node, Function<Services, CompletionStage<T>> request) {
        CompletableFuture<T> response =
                request.apply(cluster.node(node).services.orElseThrow().all()).toCompletableFuture();
        assertThat(cluster.runUntil(response::isDone, Duration.ofSeconds(10))).isTrue();
        return response.join();
    }

    private List<String> lostServices(String node) {
        return call(node, services -> services.registrations().services(ServicesQuery.ALL, CallContext.NONE))
                .services()
                .stream()
                .filter(service -> service.lost().isPresent())
                .map(ServiceSummary::name)
                .toList();
    }

    @Test
    void theyStayWhileEveryNodeIsReplaced() {
        cluster.withServices = true;
        cluster.startAll(4);
        for (String name : List.of("cards", "wallet")) {
            RegisterRequest request = new RegisterRequest(
                    Instance.of(new ServiceName(name), HostPort.parse("10.0.0.1:80"))
                            .withId(new InstanceId(name)),
                    List.of(),
                    Optional.of(Duration.ofSeconds(1)),
                    RegisterMode.REPLACE,
                    OptionalLong.empty());
            call("n0", services -> services.registry().register(request, CallContext.NONE));
        }
        cluster.run(Duration.ofSeconds(3));
        LeaseRef wallet = new LeaseRef(new InstanceId("wallet"), 0);
        call("n0", services -> services.registry().deregister(wallet, CallContext.NONE));

        for (int old = 0; old < 4; old++) {
            cluster.kill("n" + old);
            cluster.start(old + 4);
            assertThat(cluster.runUntil(
                            () -> cluster.running().size() == 4 && cluster.allReady(), Duration.ofSeconds(60)))
                    .isTrue();
            assertThat(lostServices("n" + (old + 4))).containsExactly("cards");
        }
    }
}
