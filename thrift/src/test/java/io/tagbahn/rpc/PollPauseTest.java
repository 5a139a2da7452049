// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.net.EventLoops;
import io.tagbahn.thrift.Discovery;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** When loops pause before they poll, and what ends that. */
class PollPauseTest {

    private static final long LENGTH = Duration.ofMillis(5).toNanos();
    private static final long CALM = 2 * PollPause.HURRY_NANOS;

    private final AtomicBoolean wanted = new AtomicBoolean(true);
    private final PollPause pause = new PollPause(Duration.ofNanos(LENGTH), Set.of("heartbeat"), wanted::get, 0);

    @Test
    void patientCallsLeaveThePausesAsTheyAre() {
        pause.called("heartbeat", CALM);

        assertThat(pause.nanos(0, CALM)).isEqualTo(LENGTH);
        assertThat(pause.nanos(LENGTH, CALM))
                .as("after a pause and a poll that found something at once")
                .isEqualTo(LENGTH);
    }

    @Test
    void anyOtherCallEndsThemForAWhile() {
        pause.called("discover", CALM);

        assertThat(pause.nanos(0, CALM + PollPause.HURRY_NANOS)).isZero();
        assertThat(pause.nanos(0, CALM + PollPause.HURRY_NANOS + 1)).isEqualTo(LENGTH);
    }

    @Test
    void thereAreNoneUnlessTheyAreWantedAndSaveSomething() {
        assertThat(pause.nanos(3 * LENGTH, CALM)).isZero();
        wanted.set(false);
        assertThat(pause.nanos(0, CALM)).isZero();
        assertThat(PollPause.none().nanos(0, CALM)).isZero();
    }

    @Test
    void connectionsAndCallsInAndOutEndThem() throws Exception {
        AtomicLong now = new AtomicLong(CALM);
        WireForm form = WireForm.FRAMED_BINARY;
        try (EventLoops loops = EventLoops.start("hurried", 1, now::get, pause);
                RpcServer server = server(loops);
                RawClient raw = new RawClient(server.address());
                ServerCase other = new ServerCase(RpcLimits.defaults());
                RpcClient client = RpcClient.create(
                        loops, other.server.address(), RpcClientConfig.defaults(), new SplittableRandom(1))) {
            await("a connection").until(() -> pause.nanos(0, now.get()) == 0);

            now.addAndGet(CALM);
            raw.send(RawClient.owners(form, 1, "in"));
            assertThat(raw.receive(form).owner()).isEqualTo("in");
            assertThat(pause.nanos(0, now.get())).as("a call that comes").isZero();

            now.addAndGet(CALM);
            raw.send(Arrays.copyOf(RawClient.owners(form, 2, "half"), 12));
            await("a part of a message").until(() -> pause.nanos(0, now.get()) == 0);

            now.addAndGet(CALM);
            client.call(
                    "owners",
                    new Discovery.owners_args("out", null),
                    Discovery.owners_result::new,
                    Duration.ofMinutes(1));
            assertThat(pause.nanos(0, now.get())).as("a call that is made").isZero();
        }
    }

    private static RpcServer server(EventLoops loops) {
        return RpcServer.start(
                loops,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                new TestService().service(),
                RpcLimits.defaults());
    }

    @Test
    void pausingLoopLeavesSocketsUnreadButIsWokenByATask() throws Exception {
        PollPause endless = new PollPause(Duration.ofHours(1), Set.of("owners"), wanted::get, System.nanoTime() - CALM);
        WireForm form = WireForm.FRAMED_BINARY;
        try (EventLoops loops = EventLoops.start("pausing", 1, System::nanoTime, endless);
                RpcServer server = server(loops)) {
            Thread loop = loops.group().submit(Thread::currentThread).get(20, TimeUnit.SECONDS);
            await().until(() -> loop.getState() == Thread.State.TIMED_WAITING);
            try (RawClient raw = new RawClient(server.address())) {
                raw.send(RawClient.owners(form, 1, "late"));
                await().during(Duration.ofMillis(200))
                        .until(() -> server.stats().calls() == 0);

                loops.group().execute(() -> wanted.set(false));

                assertThat(raw.receive(form).owner()).isEqualTo("late");
            }
        }
    }
}
