// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.SteppedTimer;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.HostPort;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.PingPace;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.NodeStatus;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pings during a long poll, over a real connection in virtual time. */
class ThriftPollsTest {

    private record Ping(long deadlineMillis, CompletableFuture<Discovery.status_result> response) {}

    private final SteppedTimer timer = new SteppedTimer();
    private final EventLoops loops = EventLoops.start("polls-test", 1, () -> 0);
    private final List<Ping> pings = new CopyOnWriteArrayList<>();
    private final PingPace pace = new PingPace();

    @AfterEach
    void stop() {
        loops.close();
    }

    private RpcClient connect(InetSocketAddress address) {
        return RpcClient.create(loops, address, RpcClientConfig.defaults(), new SplittableRandom(1));
    }

    private void startPoll(RandomGenerator random) {
        RpcService service = RpcService.builder()
                .method(
                        "members",
                        Discovery.members_args::new,
                        (arguments, call) -> new CompletableFuture<Discovery.members_result>())
                .method("status", Discovery.status_args::new, (arguments, call) -> {
                    Ping ping = new Ping(arguments.getContext().getDeadlineMillis(), new CompletableFuture<>());
                    if (ping.deadlineMillis() > 0) { // The request ahead of the poll has no deadline.
                        pings.add(ping);
                    }
                    return ping.response();
                })
                .build();
        RpcServer server = RpcServer.start(
                loops, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), service, RpcLimits.defaults());
        NodePicker noNodes =
                new NodePicker(Map.of(), address -> fail("connected"), Duration.ZERO, Duration.ZERO, timer, random);
        Timing timing = new Timing(timer, timer, random);
        MajorityTracker tracker = new MajorityTracker(noNodes, PATIENCE, timing, () -> {});
        ThriftDialer dialer = new ThriftDialer(
                HostPort.parse("127.0.0.1:" + server.address().getPort()),
                true,
                () -> connect(server.address()),
                () -> tracker,
                timing);
        new ThriftPolls(dialer, 10, pace)
                .call(
                        "members",
                        new Discovery.members_args(),
                        Discovery.members_result::new,
                        CallContext.NONE.withDeadline(Duration.ofMinutes(1)));
    }

    /** Answers the first ping after a delay, and returns the time that the second one is given. */
    private long secondDeadlineMillis(Duration delay, NodeStatus status) {
        startPoll(() -> 0);
        timer.run(Duration.ofSeconds(1).plus(delay));
        await().until(() -> pings.size() == 1);
        assertThat(pings.get(0).deadlineMillis()).isEqualTo(1_500);
        pings.get(0).response().complete(new Discovery.status_result().setSuccess(status));
        await().until(() -> !pace.busySilence().isZero());
        timer.run(Duration.ofSeconds(1));
        await().until(() -> pings.size() == 2);
        return pings.get(1).deadlineMillis();
    }

    private static NodeStatus status() {
        return new NodeStatus("node", "test", true, 1, 0, 0, "", 1);
    }

    @Test
    void nodeOfAnyReleaseThatRespondsSlowlyGetsMoreTime() {
        assertThat(secondDeadlineMillis(Duration.ofMillis(900), status())).isEqualTo(2_700);
    }

    @Test
    void pingsComeEarlyAtRandom() {
        startPoll(() -> -1);

        timer.run(Duration.ofMillis(801));

        await().until(() -> pings.size() == 1);
    }

    @Test
    void nodeCanAskForASlowerPace() {
        assertThat(secondDeadlineMillis(Duration.ZERO, status().setPingMillis(4_000)))
                .isEqualTo(6_000);
    }

    @Test
    void nodeWithFewConnectionsAsksForTheFastestPace(@TempDir Path folder) {
        try (Node node = TestNodes.start(folder);
                RpcClient client = connect(node.address())) {
            CompletableFuture<Discovery.status_result> result = client.call(
                            "status", new Discovery.status_args(), Discovery.status_result::new, PATIENCE)
                    .toCompletableFuture();
            assertThat(result.join().getSuccess().getPingMillis()).isEqualTo(1_000);
        }
    }
}
