// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.AdmissionHook;
import io.tagbahn.rpc.EncodedResponse;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.TagDiscoveryResult;
import io.tagbahn.wire.WireErrors;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How the load generator counts responses, and how its callers react to rejection. */
@Tag("extended")
class RawLoadTest {

    private static final Duration DEADLINE = Duration.ofSeconds(5);
    private static final Duration LENGTH = Duration.ofMillis(500);
    private static final double RATE = 200;

    private final AtomicInteger told = new AtomicInteger();
    private final AtomicInteger served = new AtomicInteger();

    private static EncodedResponse refusal(Signal signal, Optional<Duration> wait) {
        return new EncodedResponse(
                WireErrors.fail(new Discovery.tagDiscover_result(), new Overloaded("too much", signal, wait))
                        .orElseThrow());
    }

    private Offered run(AdmissionHook.PerLoop door, OfferedLoad load) throws Exception {
        return run(door, load, System::nanoTime);
    }

    private Offered run(AdmissionHook.PerLoop door, OfferedLoad load, LongSupplier ticker) throws Exception {
        // A ticker that served calls advance would never end the run of a generator that has stopped sending.
        long deadlineNanos = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        LongSupplier bounded = () -> {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new AssertionError("the run has not ended; calls served: " + served);
            }
            return ticker.getAsLong();
        };
        RpcService service = RpcService.builder()
                .method("tagDiscover", Discovery.tagDiscover_args::new, (arguments, call) -> {
                    served.incrementAndGet();
                    if (arguments.getQuery().isSetContext()) {
                        told.incrementAndGet();
                    }
                    Discovery.tagDiscover_result result = new Discovery.tagDiscover_result();
                    result.setSuccess(new TagDiscoveryResult(Map.of("x".repeat(3_000), List.of())));
                    return CompletableFuture.completedFuture(result);
                })
                .build();
        try (EventLoops loops = EventLoops.start("raw-load-test", 1, System::nanoTime);
                RpcServer server = RpcServer.start(
                        loops,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        service,
                        RpcLimits.defaults(),
                        times -> door);
                RawLoad raw = new RawLoad(
                        List.of(server.address()),
                        2,
                        List.of("a", "longer"),
                        DEADLINE,
                        bounded,
                        new SplittableRandom(3))) {
            return Offered.of(raw.run(load).line());
        }
    }

    private static OfferedLoad open(Manners manners) {
        return OfferedLoad.of(
                OfferedLoad.open(LENGTH, RATE, LENGTH, RATE, manners).line());
    }

    @Test
    void everyDueCallIsSentAndAnswered() throws Exception {
        Offered offered = run(AdmissionHook.PerLoop.OPEN, open(Manners.OBEDIENT));
        assertThat(offered.calls).isEqualTo(200);
        assertThat(offered.good).isEqualTo(offered.calls);
        assertThat(offered.sent).isEqualTo(offered.calls);
        assertThat(offered.latencyNanos.getTotalCount()).isEqualTo(offered.calls);
        assertThat(told.get()).isEqualTo(offered.calls);
        long inSlots = 0;
        for (int slot = 0; slot < offered.slots(); slot++) {
            assertThat(offered.goodIn(slot)).isEqualTo(offered.dueIn(slot));
            inSlots += offered.dueIn(slot);
        }
        assertThat(inSlots).isEqualTo(offered.calls);
    }

    @Test
    void callsThatBecomeDueDuringAPauseAtTheEndAreSent() throws Exception {
        // The clock stands still until the generator is idle after its first call, and then jumps past the end.
        AtomicInteger reads = new AtomicInteger();
        LongSupplier ticker = () -> served.get() > 0 && reads.incrementAndGet() > 200 ? 3 * LENGTH.toNanos() : 0;
        Offered offered = run(AdmissionHook.PerLoop.OPEN, open(Manners.QUIET), ticker);
        assertThat(offered.good).isEqualTo(offered.calls).isEqualTo(200);
    }

    @Test
    void aClosedLoopKeepsCallsInFlight() throws Exception {
        // The run lasts until 50 calls have been served, on a machine of any speed.
        LongSupplier ticker = () -> served.get() * LENGTH.toNanos() / 50;
        Offered offered = run(AdmissionHook.PerLoop.OPEN, OfferedLoad.closed(LENGTH, 4), ticker);
        assertThat(offered.good).isEqualTo(offered.calls).isGreaterThanOrEqualTo(50);
    }

    @Tag("slow")
    @Test
    void naiveCallersRetryThreeTimesAndSendNoDeadline() throws Exception {
        Optional<EncodedResponse> refusal = Optional.of(refusal(Signal.TRY_ELSEWHERE, Optional.empty()));
        Offered offered = run((method, waited, now) -> refusal, open(Manners.NAIVE));
        assertThat(offered.good).isZero();
        assertThat(offered.sent).isEqualTo(4 * offered.calls);
        assertThat(offered.refused).isEqualTo(offered.sent);
        run(AdmissionHook.PerLoop.OPEN, open(Manners.NAIVE));
        assertThat(told.get()).isZero();
    }

    @Test
    void quietCallersDoNotRetry() throws Exception {
        Optional<EncodedResponse> refusal =
                Optional.of(refusal(Signal.RETRY_AFTER, Optional.of(Duration.ofMillis(100))));
        Offered offered = run((method, waited, now) -> refusal, open(Manners.QUIET));
        assertThat(offered.refused).isEqualTo(offered.sent).isEqualTo(offered.calls);
    }

    @Test
    void obedientCallersThrottleAndStayWithinTheirRetryBudget() throws Exception {
        Optional<EncodedResponse> refusal =
                Optional.of(refusal(Signal.RETRY_AFTER, Optional.of(Duration.ofMillis(100))));
        Offered offered = run((method, waited, now) -> refusal, open(Manners.OBEDIENT));
        assertThat(offered.good).isZero();
        assertThat(offered.keptBack).isPositive();
        assertThat(offered.sent)
                .isLessThanOrEqualTo((long) (1.2 * (offered.calls - offered.keptBack) + 0.2 * offered.calls) + 1);
        assertThat(offered.refused).isEqualTo(offered.sent);
    }
}
