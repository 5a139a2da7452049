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
import io.tagbahn.server.sim.SwimCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Losses and retirements outlast the nodes that saw them. */
@Tag("extended")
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

    private void register(String name) {
        RegisterRequest request = new RegisterRequest(
                Instance.of(new ServiceName(name), HostPort.parse("10.0.0.1:80"))
                        .withId(new InstanceId(name)),
                List.of(),
                Optional.of(Duration.ofSeconds(1)),
                RegisterMode.REPLACE,
                OptionalLong.empty());
        call("n0", services -> services.registry().register(request, CallContext.NONE));
    }

    private void deregister(String node, String id) {
        call(node, services -> services.registry().deregister(new LeaseRef(new InstanceId(id), 0), CallContext.NONE));
    }

    @Test
    void serviceCanBeRetiredOnTheSideOfAPartitionThatNeverSawIt() {
        cluster.withServices = true;
        cluster.startAll(4);
        List.of("n2", "n3")
                .forEach(node -> cluster.members.network().side(SwimCluster.address(cluster.node(node).number), 1));
        cluster.run(Duration.ofSeconds(30));
        register("cards");
        register("wallet");
        cluster.run(Duration.ofSeconds(3));

        deregister("n3", "wallet");
        cluster.members.network().heal();
        cluster.run(Duration.ofSeconds(40));

        assertThat(lostServices("n1")).containsExactly("cards");
    }

    @Tag("slow")
    @Test
    void deregistrationThatOverlapsTheExpiryRetiresTheService() {
        cluster.withServices = true;
        cluster.startAll(4);
        cluster.running().forEach(node -> cluster.lateAt.put(node.id, Duration.ofMillis(100)));

        for (int millis = 600; millis < 1_600; millis += 20) {
            register("job-" + millis);
            cluster.run(Duration.ofMillis(millis));
            deregister("n3", "job-" + millis);
        }

        assertThat(lostServices("n2")).isEmpty();
    }

    @Test
    void theyStayWhileEveryNodeIsReplaced() {
        cluster.withServices = true;
        cluster.startAll(4);
        register("cards");
        register("wallet");
        cluster.run(Duration.ofSeconds(3));
        deregister("n0", "wallet");

        for (int old = 0; old < 4; old++) {
            cluster.kill("n" + old);
            cluster.start(old + 4);
            assertThat(cluster.runUntil(
                            () -> cluster.running().size() == 4 && cluster.allReady(), Duration.ofSeconds(60)))
                    .isTrue();
            assertThat(lostServices("n" + (old + 4))).containsExactly("cards");
        }
    }

    @Test
    void serviceIsRetiredEvenIfItsRecordCannotBeRead() {
        cluster.withServices = true;
        cluster.startAll(4);
        register("cards");
        cluster.run(Duration.ofSeconds(3));
        assertThat(lostServices("n0")).containsExactly("cards");
        String notAHome = cluster.running().stream()
                .filter(node -> !node.cluster.view().isHome(new InstanceId("cards")))
                .findFirst()
                .orElseThrow()
                .id;

        // Only the read that precedes the removal is lost.
        cluster.loss = 1;
        cluster.at(Duration.ofMillis(10), () -> cluster.loss = 0);
        deregister(notAHome, "cards");

        assertThat(lostServices("n0")).isEmpty();
    }
}
