// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.ServiceName;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.DiscoveryResult;
import io.tagbahn.thrift.HeartbeatResult;
import io.tagbahn.thrift.LeaseGrant;
import io.tagbahn.thrift.MemberInfo;
import io.tagbahn.thrift.MemberState;
import io.tagbahn.thrift.NodeStatus;
import io.tagbahn.wire.WireErrors;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The client's choice between nodes that do and do not reach a majority of their cluster. */
@Tag("extended")
class MajorityTest {

    private static final int CALLS = 20;
    private static final int HOUR_MILLIS = 3_600_000;
    private static final Instance CARDS = Instance.of(new ServiceName("cards"), HostPort.parse("127.0.0.1:9001"));

    private final EventLoops loops = EventLoops.start("scripted", 1, System::nanoTime);
    private final ScriptedNode first = new ScriptedNode("first");
    private final ScriptedNode second = new ScriptedNode("second");

    /** Names itself as the owner of every tag, grants long leases, and never ends a long poll. */
    private final class ScriptedNode {
        private final String id;
        private final RpcServer server;
        private final AtomicInteger polls = new AtomicInteger();
        private final AtomicInteger listings = new AtomicInteger();
        private final AtomicInteger heartbeats = new AtomicInteger();
        private final AtomicInteger lookups = new AtomicInteger();
        private final CompletableFuture<Discovery.discover_result> lookup = new CompletableFuture<>();
        /** Earlier releases do not tell. */
        private volatile Optional<Boolean> hasMajority = Optional.empty();

        private volatile boolean refuses;
        private volatile int copiesWanted = 1;
        private volatile List<MemberInfo> members = List.of();

        ScriptedNode(String id) {
            this.id = id;
            RpcService service = RpcService.builder()
                    .method("status", Discovery.status_args::new, (arguments, call) -> {
                        NodeStatus status = new NodeStatus(id, "test", true, 1, 0, 0, "", 3_600_000);
                        hasMajority.ifPresent(status::setHasMajority);
                        return completedFuture(new Discovery.status_result().setSuccess(status));
                    })
                    .method("owners", Discovery.owners_args::new, (arguments, call) -> {
                        var result = new Discovery.owners_result();
                        if (refuses) {
                            assertThat(WireErrors.fail(result, new NotReady("stopping", Optional.empty())))
                                    .isPresent();
                        } else {
                            result.setSuccess(List.of(id));
                        }
                        return completedFuture(result);
                    })
                    .method("members", Discovery.members_args::new, (arguments, call) -> {
                        listings.incrementAndGet();
                        return completedFuture(new Discovery.members_result().setSuccess(members));
                    })
                    .method("watch", Discovery.watch_args::new, (arguments, call) -> {
                        polls.incrementAndGet();
                        return new CompletableFuture<Discovery.watch_result>();
                    })
                    .method("discover", Discovery.discover_args::new, (arguments, call) -> {
                        lookups.incrementAndGet();
                        return lookup;
                    })
                    .method("advertise", Discovery.advertise_args::new, (arguments, call) -> {
                        var grant = new LeaseGrant(
                                CARDS.id().value(),
                                arguments.getQuery().getGeneration(),
                                3 * HOUR_MILLIS,
                                HOUR_MILLIS,
                                1,
                                copiesWanted);
                        return completedFuture(new Discovery.advertise_result().setSuccess(grant));
                    })
                    .method("heartbeat", Discovery.heartbeat_args::new, (arguments, call) -> {
                        heartbeats.incrementAndGet();
                        return completedFuture(
                                new Discovery.heartbeat_result().setSuccess(new HeartbeatResult(List.of())));
                    })
                    .method(
                            "deregister",
                            Discovery.deregister_args::new,
                            (arguments, call) -> completedFuture(new Discovery.deregister_result()))
                    .build();
            server = RpcServer.start(
                    loops, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), service, RpcLimits.defaults());
        }

        String address() {
            return "127.0.0.1:" + server.address().getPort();
        }

        MemberInfo listedAs(MemberState state) {
            return new MemberInfo(id, address(), state, 1);
        }
    }

    @AfterEach
    void stop() {
        first.server.close();
        second.server.close();
        loops.close();
    }

    private RegistryClient connectToBoth() {
        return RegistryClient.connect(TestClients.patient(first.address(), second.address()));
    }

    private static Set<String> responders(RegistryClient client) {
        return Stream.generate(() -> client.owners("cards").get(0)).limit(CALLS).collect(Collectors.toSet());
    }

    private void assertNewClientsUse(ScriptedNode node) {
        for (int i = 0; i < 10; i++) {
            try (RegistryClient client = connectToBoth()) {
                assertThat(responders(client)).containsExactly(node.id);
            }
        }
    }

    @Test
    void evenTheFirstCallIsAnsweredByTheMajority() {
        first.hasMajority = Optional.of(false);

        assertNewClientsUse(second);
    }

    @Test
    void responseOfTheMinorityCountsIfTheMajorityGivesNone() {
        first.hasMajority = Optional.of(false);
        second.refuses = true;

        assertNewClientsUse(first);
    }

    @Test
    void lastSurvivorServes() {
        try (RegistryClient client = connectToBoth()) {
            await().until(() -> responders(client).contains(second.id));
            second.server.close();
            first.hasMajority = Optional.of(false);

            assertThat(client.status().hasMajority()).contains(false);
            assertThat(responders(client)).containsExactly(first.id);
        }
    }

    @Test
    void waitingPollMovesAndTheNodeIsUsedAgainAfterItsReturn() {
        try (RegistryClient client = connectToBoth()) {
            Watch watch = client.watch(List.of("cards"), peers -> {});
            await().until(() -> first.polls.get() + second.polls.get() > 0);
            ScriptedNode cutOff = first.polls.get() > 0 ? first : second;

            cutOff.hasMajority = Optional.of(false);
            await().until(() -> first.polls.get() > 0 && second.polls.get() > 0);
            assertThat(responders(client)).doesNotContain(cutOff.id);

            cutOff.hasMajority = Optional.of(true);
            await().until(() -> responders(client).contains(cutOff.id));
            watch.close();
        }
    }

    @Test
    void minorityCannotTellThatAMemberIsGone() {
        first.hasMajority = Optional.of(false);
        second.hasMajority = Optional.of(false);
        listOnBoth(first.listedAs(MemberState.ALIVE), second.listedAs(MemberState.DEAD));
        try (RegistryClient client = RegistryClient.connect(TestClients.config()
                .withRegistries(first.address())
                .withNodes(NodesConfig.defaults().withRefreshEvery(Duration.ofSeconds(1))))) {
            await().until(() -> responders(client).contains(second.id));

            listOnBoth(first.listedAs(MemberState.ALIVE));
            int listings = first.listings.get() + second.listings.get();
            await().until(() -> first.listings.get() + second.listings.get() >= listings + 2);

            first.server.close();
            assertThat(responders(client)).containsExactly(second.id);
        }
    }

    @Test
    void watchesAndLeasesFindTheMajorityBehindABalancerAndLoseNoCall() throws IOException {
        try (TcpProxy balancer = new TcpProxy(first.server.address());
                RegistryClient client = RegistryClient.connect(TestClients.patient(balancer.address()))) {
            client.register(CARDS, List.of());
            for (int i = 0; i < CALLS; i++) {
                client.watch(List.of("cards-" + i), peers -> {});
            }
            var inFlight = CompletableFuture.supplyAsync(() -> client.discover("cards"));
            await().until(() -> first.polls.get() >= CALLS && first.lookups.get() > 0);

            balancer.leadTo(first.server.address(), second.server.address());
            first.hasMajority = Optional.of(false);

            await().until(() -> second.polls.get() >= CALLS && second.heartbeats.get() > 0);
            assertThat(responders(client)).containsExactly(second.id);
            // The call is repeated at the majority. If that fails, the first response counts.
            second.lookup.completeExceptionally(new IllegalStateException("scripted"));
            first.lookup.complete(new Discovery.discover_result().setSuccess(new DiscoveryResult(List.of())));
            assertThat(inFlight).succeedsWithin(PATIENCE);
            assertThat(second.lookups).hasValue(1);
        }
    }

    @Test
    void searchBehindOneAddressBacksOffAndNeedsNoCalls() throws IOException {
        first.hasMajority = Optional.of(false);
        try (TcpProxy balancer = new TcpProxy(first.server.address());
                RegistryClient client = RegistryClient.connect(TestClients.patient(balancer.address()))) {
            long startNanos = System.nanoTime();
            client.register(CARDS, List.of());
            await().until(() -> responders(client).contains(first.id) && balancer.connections() >= 5);

            balancer.leadTo(second.server.address());

            await().until(() -> second.heartbeats.get() > 0);
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofMillis(500 + 1_000));
        }
    }

    @Test
    void moveToAnotherAddressRenewsTheLeases() {
        try (RegistryClient client = connectToBoth()) {
            client.register(CARDS, List.of());

            first.hasMajority = Optional.of(false);

            await().until(() -> !responders(client).contains(first.id) && second.heartbeats.get() > 0);
        }
    }

    @Test
    void registrationWithTooFewCopiesIsRenewedEarly() {
        first.copiesWanted = 2;
        try (RegistryClient client = RegistryClient.connect(TestClients.patient(first.address()))) {
            client.register(CARDS, List.of());

            await().until(() -> first.heartbeats.get() == 1);
        }
    }

    private void listOnBoth(MemberInfo... members) {
        first.members = List.of(members);
        second.members = List.of(members);
    }
}
