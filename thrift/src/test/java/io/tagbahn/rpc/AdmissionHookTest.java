// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.net.EventLoops;
import io.tagbahn.net.LoopTimes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.thrift.TSerializable;
import org.apache.thrift.protocol.TMessageType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Calls that the admission hook admits, and calls that it sheds before decoding. */
@ExtendWith(NoLeaks.class)
class AdmissionHookTest {

    private static final long SETTLED_MILLIS = 500;
    private static final Duration IDLE = Duration.ofSeconds(5);

    private final List<String> seen = Collections.synchronizedList(new ArrayList<>());
    private final List<Long> waits = Collections.synchronizedList(new ArrayList<>());

    /** Sheds the named methods with a pre-encoded response. */
    private final class Refusing implements AdmissionHook.PerLoop {

        private final EncodedResponse refused = new EncodedResponse(TestService.owners("refused"));
        private final String method;

        Refusing(String method) {
            this.method = method;
        }

        @Override
        public Optional<? extends TSerializable> reject(String of, long waitedNanos, long nowNanos) {
            waits.add(waitedNanos);
            return of.equals(method) ? Optional.of(refused) : Optional.empty();
        }

        @Override
        public Optional<? extends TSerializable> outOfMemoryResponse(String of) {
            return of.equals("owners") ? Optional.of(refused) : Optional.empty();
        }

        @Override
        public void onWait(String of) {
            seen.add("waits " + of);
        }

        @Override
        public void onComplete(String of, long tookNanos) {
            seen.add("answered " + of + (tookNanos > 0 ? "" : " at once"));
        }
    }

    /** A server with that hook and one event loop. */
    private final class Gated implements AutoCloseable {

        private final TestService service = new TestService();
        private final AtomicLong skippedNanos = new AtomicLong();
        private final EventLoops loops = EventLoops.start("gate-test", 1, () -> System.nanoTime() + skippedNanos.get());
        private final RpcServer server;

        /** Moves the loop's clock forward by {@link #IDLE} while the loop waits for I/O. */
        void idle() throws Exception {
            Thread loop = loops.group().next().submit(Thread::currentThread).get();
            await().until(() -> Arrays.stream(loop.getStackTrace())
                    .anyMatch(frame -> frame.getClassName().equals("sun.nio.ch.SelectorImpl")
                            && frame.getMethodName().equals("select")));
            skippedNanos.addAndGet(IDLE.toNanos());
        }

        Gated(String refused) {
            this(refused, RpcLimits.defaults());
        }

        Gated(String refused, RpcLimits limits) {
            server = RpcServer.start(
                    loops,
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    service.service(),
                    limits,
                    times -> new Refusing(refused));
        }

        @Override
        public void close() {
            server.close();
            loops.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shedCallGetsThePreEncodedResponseAndIsNotStarted(WireForm form) throws Exception {
        try (Gated gated = new Gated("owners");
                RawClient raw = new RawClient(gated.server.address())) {
            raw.send(RawClient.owners(form, 7, "hold"));
            RawClient.Reply reply = raw.receive(form);
            assertThat(reply.owner()).isEqualTo("refused");
            assertThat(reply.sequenceId()).isEqualTo(7);
            assertThat(gated.service.held).isEmpty();
        }
    }

    @Test
    void largeCallIsRejectedWhileOthersHoldTheMemoryForRequests() throws Exception {
        WireForm form = WireForm.FRAMED_BINARY;
        String large = "x".repeat(30_000);
        try (Gated gated = new Gated(
                        "", RpcLimits.builder().inboundBytesMax(4 * 70_000).build());
                RawClient raw = new RawClient(gated.server.address())) {
            raw.send(RawClient.owners(form, 1, "hold" + large));
            raw.send(RawClient.owners(form, 2, "hold" + large));
            raw.send(RawClient.owners(form, 3, large));
            assertThat(raw.receive(form).owner()).isEqualTo("refused");
            raw.send(RawClient.owners(form, 4, "small"));
            assertThat(raw.receive(form).owner()).isEqualTo("small");

            gated.service.held.remove().answer();
            assertThat(raw.receive(form).sequenceId()).isEqualTo(1);
            String aboveTheLimit = large.repeat(3);
            raw.send(RawClient.owners(form, 5, aboveTheLimit));
            assertThat(raw.receive(form).owner()).isEqualTo(aboveTheLimit);
        }
    }

    @Test
    void bodyOfAShedCallIsNotRead() throws Exception {
        WireForm form = WireForm.FRAMED_BINARY;
        try (Gated gated = new Gated("owners");
                RawClient raw = new RawClient(gated.server.address())) {
            byte[] call = RawClient.owners(form, 1, "x");
            // The bytes after the header are invalid, so decoding them would produce an error.
            for (int i = call.length - 8; i < call.length; i++) {
                call[i] = (byte) 0xFF;
            }
            raw.send(call);
            assertThat(raw.receive(form).owner()).isEqualTo("refused");
            assertThat(gated.server.stats().protocolErrors()).isZero();
        }
    }

    @Test
    void shedResponsesKeepTheirOrderIfASequenceIdRepeats() throws Exception {
        WireForm form = WireForm.FRAMED_COMPACT;
        try (Gated gated = new Gated("tagDiscover");
                RawClient raw = new RawClient(gated.server.address())) {
            raw.send(RawClient.owners(form, 1, "hold"));
            await().until(() -> gated.service.held.size() == 1);
            raw.send(RawClient.message(form, TMessageType.CALL, "tagDiscover", 1, TestService.owners("ignored")));
            await().until(() -> gated.server.stats().calls() == 2);
            gated.service.held.remove().answer();
            assertThat(raw.receive(form).owner()).isEqualTo("hold");
            assertThat(raw.receive(form).owner()).isEqualTo("refused");
        }
    }

    @Test
    void hookIsNotifiedOfPendingAndCompletedCalls() throws Exception {
        WireForm form = WireForm.FRAMED_BINARY;
        try (Gated gated = new Gated("none")) {
            try (RawClient raw = new RawClient(gated.server.address())) {
                raw.send(RawClient.owners(form, 1, "at once"));
                assertThat(raw.receive(form).owner()).isEqualTo("at once");
                assertThat(seen).isEmpty();
                raw.send(RawClient.owners(form, 2, "hold"));
                await().until(() -> gated.service.held.size() == 1);
                await().until(() -> seen.equals(List.of("waits owners")));
                gated.service.held.remove().answer();
                assertThat(raw.receive(form).owner()).isEqualTo("hold");
                assertThat(seen).containsExactly("waits owners", "answered owners");
                raw.send(RawClient.owners(form, 3, "hold"));
                await().until(() -> gated.service.held.size() == 1);
            }
            await().until(() -> gated.server.stats().connectionsOpen() == 0);
            gated.service.held.remove().answer();
            // Also when the client has disconnected.
            await().until(() -> seen.size() == 4 && seen.get(3).equals("answered owners"));
        }
    }

    @Test
    void aCallOnAnIdleLoopHasNotWaited() throws Exception {
        WireForm form = WireForm.FRAMED_BINARY;
        try (Gated gated = new Gated("none");
                RawClient raw = new RawClient(gated.server.address())) {
            for (int i = 0; i < 5; i++) {
                gated.idle();
                raw.send(RawClient.owners(form, i, "x"));
                assertThat(raw.receive(form).owner()).isEqualTo("x");
            }
        }
        // The first call on a connection may find the loop busy accepting it.
        assertThat(waits.subList(1, waits.size())).allMatch(nanos -> nanos < IDLE.toNanos());
    }

    @Test
    void aCallThatCameWhileTheLoopWasBusyHasWaitedForIt() throws Exception {
        WireForm form = WireForm.FRAMED_BINARY;
        try (Gated gated = new Gated("none");
                RawClient raw = new RawClient(gated.server.address())) {
            raw.send(RawClient.owners(form, 1, "x"));
            assertThat(raw.receive(form).owner()).isEqualTo("x");
            CountDownLatch busy = new CountDownLatch(1);
            CountDownLatch sent = new CountDownLatch(1);
            gated.loops.group().next().execute(() -> {
                busy.countDown();
                try {
                    boolean over = sent.await(SETTLED_MILLIS, TimeUnit.MILLISECONDS);
                    seen.add("over " + over);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
            busy.await();
            raw.send(RawClient.owners(form, 2, "y"));
            assertThat(raw.receive(form).owner()).isEqualTo("y");
            assertThat(seen).containsExactly("over false");
            long waited = waits.get(waits.size() - 1);
            assertThat(waited)
                    .isBetween(TimeUnit.MILLISECONDS.toNanos(SETTLED_MILLIS) / 2, TimeUnit.SECONDS.toNanos(30));
        }
    }

    @Test
    void loopTracksItsIdleTime() throws Exception {
        try (Gated gated = new Gated("none")) {
            LoopTimes times = gated.loops.times(gated.loops.group().next());
            // A loop that is woken was idle until then.
            for (int i = 0; i < 10; i++) {
                gated.idle();
                gated.loops.group().next().submit(() -> {}).get();
            }
            long slept = gated.loops.group().next().submit(times::idleNanos).get();
            assertThat(slept).isGreaterThan(IDLE.multipliedBy(9).toNanos());
        }
    }
}
