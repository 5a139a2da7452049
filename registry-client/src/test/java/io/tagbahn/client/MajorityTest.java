// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.NotReady;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.MemberInfo;
import io.tagbahn.thrift.MemberState;
import io.tagbahn.thrift.NodeStatus;
import io.tagbahn.wire.WireErrors;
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
import org.junit.jupiter.api.Test;

/** The client's choice between nodes that do and do not reach a majority of their cluster. */
class MajorityTest {

    private static final int CALLS = 20;

    private final EventLoops loops = EventLoops.start("scripted", 1, System::nanoTime);
    private final ScriptedNode first = new ScriptedNode("first");
    private final ScriptedNode second = new ScriptedNode("second");

    /** Names itself as the owner of every tag, and never ends a long poll. */
    private final class ScriptedNode {
        private final String id;
        private final RpcServer server;
        private final AtomicInteger polls = new AtomicInteger();
        private final AtomicInteger listings = new AtomicInteger();
        /** Earlier releases do not tell. */
        private volatile Optional<Boolean> hasMajority = Optional.empty();

        private volatile boolean refuses;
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

    private void listOnBoth(MemberInfo... members) {
        first.members = List.of(members);
        second.members = List.of(members);
    }
}
