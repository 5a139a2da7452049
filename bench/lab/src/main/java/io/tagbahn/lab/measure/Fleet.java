// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.bench.process.Waiting;
import io.tagbahn.model.HostPort;
import io.tagbahn.net.EventLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;

/** The clients of {@link FleetBench}, which run until the process exits. A few are Java clients, and the others are models. */
final class Fleet {

    /** Sums of the counters of {@link FleetMember}. */
    record Counts(int failedCalls, int lostConnections, int lostLeases, int results, int incompleteResults, int drops) {

        Counts minus(Counts before) {
            return new Counts(
                    failedCalls - before.failedCalls,
                    lostConnections - before.lostConnections,
                    lostLeases - before.lostLeases,
                    results - before.results,
                    incompleteResults - before.incompleteResults,
                    drops - before.drops);
        }

        @Override
        public String toString() {
            return "%d results (%d incomplete), %d failed calls, %d lost connections, %d lost leases, %d dropped instances"
                    .formatted(results, incompleteResults, failedCalls, lostConnections, lostLeases, drops);
        }
    }

    private final List<FleetMember> members = new ArrayList<>();
    private final int watches;

    Fleet(int clients, int javaClients, List<HostPort> nodes) {
        watches = (clients - javaClients) * FleetMember.WATCHES + javaClients * JavaFleetClient.WATCHES;
        // Several nodes would starve a single thread, so that its calls would time out before they were sent.
        List<EventLoops> threads = Stream.generate(() -> EventLoops.start("fleet", 1, System::nanoTime))
                .limit(nodes.size())
                .toList();
        for (int i = 0; i < clients; i++) {
            FleetMember member = new FleetMember(i, clients);
            members.add(member);
            // Spaces the Java clients evenly.
            if ((long) i * javaClients % clients < javaClients) {
                JavaFleetClient.start(member, nodes);
            } else {
                EventLoops loops = threads.get(i % threads.size());
                loops.group().execute(() -> new FleetClient(member, nodes, loops).start());
            }
        }
    }

    int watches() {
        return watches;
    }

    /** Waits until a node has confirmed all instances of every watch since a time. Returns false if it gives up. */
    boolean awaitComplete(long sinceNanos, Duration longest) {
        while (!members.stream().allMatch(member -> member.isCompleteSince(sinceNanos))) {
            if (System.nanoTime() - sinceNanos > longest.toNanos()) {
                return false;
            }
            Waiting.pause(Duration.ofMillis(100));
        }
        return true;
    }

    Counts counts() {
        return new Counts(
                sum(member -> member.failedCalls),
                sum(member -> member.lostConnections),
                sum(member -> member.lostLeases),
                sum(member -> member.results),
                sum(member -> member.incompleteResults),
                sum(member -> member.drops));
    }

    private int sum(Function<FleetMember, AtomicInteger> counter) {
        return members.stream().map(counter).mapToInt(AtomicInteger::get).sum();
    }
}
