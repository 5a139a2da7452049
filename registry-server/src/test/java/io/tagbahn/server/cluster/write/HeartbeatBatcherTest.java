// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.protocol.RecoveryStatus;
import io.tagbahn.server.protocol.RenewResponse;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.sim.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When heartbeats are batched, and how long they wait. */
class HeartbeatBatcherTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration ROUND_TRIP = Duration.ofMillis(1);

    private final VirtualTime time = new VirtualTime();
    private final List<List<LeaseRef>> messages = new ArrayList<>();
    private final List<Duration> waits = new ArrayList<>();
    private final HeartbeatBatcher renewals = new HeartbeatBatcher(
            this::homes,
            (delay, task) -> {
                time.after(delay, task);
                return () -> {};
            },
            time::nowNanos);

    /** Leases of an odd generation are unknown. */
    private CompletionStage<HeartbeatVotes> homes(List<LeaseRef> leases, long deadlineNanos) {
        messages.add(List.copyOf(leases));
        HeartbeatVotes votes = new HeartbeatVotes();
        votes.count(
                "home",
                leases,
                new RenewResponse(
                        new ReplicaStatus(0, true, false, List.of(), OptionalLong.empty(), RecoveryStatus.NONE),
                        said(leases)));
        CompletableFuture<HeartbeatVotes> answer = new CompletableFuture<>();
        time.after(ROUND_TRIP, () -> answer.complete(votes));
        return answer;
    }

    private static HeartbeatResult said(List<LeaseRef> leases) {
        return new HeartbeatResult(
                leases.stream().filter(lease -> lease.generation() % 2 == 1).toList(), List.of());
    }

    /** Records the heartbeat's wait if it gets its own response. */
    private void beat(int number, Duration deadline, Runnable then) {
        long begunNanos = time.nowNanos();
        List<LeaseRef> leases = List.of(new LeaseRef(new InstanceId("i" + number), number));
        renewals.renew(leases, begunNanos + deadline.toNanos()).thenAccept(votes -> {
            if (votes.result(leases).equals(said(leases))) {
                waits.add(Duration.ofNanos(time.nowNanos() - begunNanos).minus(ROUND_TRIP));
            }
            then.run();
        });
    }

    private void beatForASecond(int count, Duration deadline) {
        IntStream.range(0, count)
                .forEach(i -> time.after(SECOND.dividedBy(count).multipliedBy(i), () -> beat(i, deadline, () -> {})));
        time.run(SECOND.multipliedBy(2));
    }

    @ParameterizedTest
    @ValueSource(ints = {2_000, 40_000})
    void frequentHeartbeatsAreBatchedAndAnsweredIndividually(int count) {
        beatForASecond(count, SECOND);

        assertThat(waits).hasSize(count).allMatch(wait -> wait.compareTo(HeartbeatBatcher.WAIT) <= 0);
        assertThat(messages)
                .hasSizeLessThan(count / 30)
                .allMatch(leases -> leases.size() <= HeartbeatBatcher.CALLS_MAX);
        assertThat(messages.stream().mapToInt(List::size).sum()).isEqualTo(count);
    }

    @Test
    void leasesWithTheLongestIdsFitIntoTheShortestMessage() {
        for (int i = 0; i < 1_000; i++) {
            InstanceId id = new InstanceId(("%0" + InstanceId.BYTES_MAX + "d").formatted(i));
            renewals.renew(List.of(new LeaseRef(id, 2)), time.nowNanos() + SECOND.toNanos());
        }
        time.run(SECOND);

        assertThat(messages.stream().mapToInt(List::size).max().orElseThrow())
                .isBetween(50, 65_536 / (InstanceId.BYTES_MAX + 32));
    }

    @Test
    void fewHeartbeatsDontWait() {
        beatForASecond(300, SECOND);

        assertThat(waits).hasSize(300).containsOnly(Duration.ZERO);
    }

    @Test
    void heartbeatsWithShortDeadlinesDoNotWait() {
        beatForASecond(2_000, Duration.ofMillis(100));

        assertThat(waits).hasSize(2_000).containsOnly(Duration.ZERO);
    }

    @Test
    void sequentialCallerIsHardlySlowedDown() {
        beatOnAndOn();
        time.run(SECOND.multipliedBy(10));

        assertThat(waits).hasSizeGreaterThan(9_700);
    }

    private void beatOnAndOn() {
        beat(1, SECOND, this::beatOnAndOn);
    }

    @Test
    void leaseWithoutVotesFailsAloneInItsBatch() {
        CompletionStage<HeartbeatVotes> votes = homes(List.of(new LeaseRef(new InstanceId("heard"), 2)), 0);
        time.run(SECOND);

        assertThatThrownBy(() ->
                        votes.toCompletableFuture().join().result(List.of(new LeaseRef(new InstanceId("unheard"), 2))))
                .isInstanceOf(NotReady.class);
    }

    @Test
    void nothingIsLeftWaitingAfterClose() {
        IntStream.range(0, 50).forEach(i -> beat(i, SECOND, () -> {}));
        renewals.close();
        time.run(ROUND_TRIP.multipliedBy(2));

        assertThat(waits).hasSize(50);
    }
}
