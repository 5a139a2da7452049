// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.paired;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures programs in turn, several times over, so that all of them meet the same changes in the machine's speed.
 *
 * @param duration the length of one program's turn
 * @param warmUp the load that a build gets first, for the JIT compiler; the other programs get one second
 */
public record PairedRounds(int rounds, Duration duration, Duration warmUp) {

    private static final Duration WARM_UP_SLICE = Duration.ofSeconds(1);
    private static final Duration IDLE_POLL = Duration.ofMillis(50);
    private static final Duration IDLE_CPU_MAX = Duration.ofMillis(10);
    private static final int IDLE_POLLS_MAX = 40;

    /** Sees each contender right after its turn. */
    public interface Observer {
        void turnEnded(Contender contender) throws IOException;
    }

    /** Returns one result per contender, in the given order. */
    public List<Comparison.Result> run(List<Contender> contenders) throws IOException, InterruptedException {
        return run(contenders, contender -> {});
    }

    public List<Comparison.Result> run(List<Contender> contenders, Observer observer)
            throws IOException, InterruptedException {
        Map<String, List<Sample>> samples = new HashMap<>();
        for (Contender contender : contenders) {
            warmUp(contender);
        }
        List<Contender> order = new ArrayList<>(contenders);
        for (int round = 0; round < rounds; round++) {
            for (Contender contender : order) {
                Duration cpuBefore = contender.cpu();
                Sample sample = contender.load().run(duration);
                samples.computeIfAbsent(contender.name(), name -> new ArrayList<>())
                        .add(sample.withCpu(contender.cpu().minus(cpuBefore)));
                observer.turnEnded(contender);
                awaitIdle(contender);
            }
            Collections.rotate(order, -1);
        }
        return contenders.stream()
                .map(each ->
                        new Comparison.Result(each.name(), each.role(), samples.getOrDefault(each.name(), List.of())))
                .toList();
    }

    /** A node's compiler threads have low priority, so they finish sooner if the load comes in slices. */
    private void warmUp(Contender contender) throws IOException, InterruptedException {
        long slices = warmUp.dividedBy(WARM_UP_SLICE);
        for (long left = contender.role() == Contender.Role.BUILD ? slices : Math.min(1, slices); left > 0; left--) {
            contender.load().warmUp(WARM_UP_SLICE);
            awaitIdle(contender);
        }
    }

    /** Keeps a program's background work, such as compiling or writing a snapshot, out of the next turn. */
    private static void awaitIdle(Contender contender) throws InterruptedException {
        for (int polls = 0; polls < IDLE_POLLS_MAX; polls++) {
            Duration before = contender.cpu();
            TimeUnit.NANOSECONDS.sleep(IDLE_POLL.toNanos());
            if (contender.cpu().minus(before).compareTo(IDLE_CPU_MAX) <= 0) {
                return;
            }
        }
    }
}
