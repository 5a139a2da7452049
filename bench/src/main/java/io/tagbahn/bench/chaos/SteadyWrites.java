// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import io.tagbahn.bench.harness.LoopOutcome;
import io.tagbahn.bench.harness.OpenLoop;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Instance;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.Tag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/**
 * Registrations at a fixed rate through some nodes in turn; a call that fails is not made again.
 *
 * <p>Most are new generations of the same instances, so that the nodes' small heaps do. Every tenth is of a new
 * instance, which all of these nodes are asked for as soon as it has been answered.
 */
final class SteadyWrites implements AutoCloseable {

    private static final int RECURRING = 2_000;
    private static final int NEW_EVERY = 10;
    /** Longer than any scenario: nobody sends heartbeats. */
    private static final Duration LEASE = Duration.ofHours(1);

    private final List<RegistryClient> clients;
    private final int perSecond;
    private final Map<Integer, Instance> granted = new ConcurrentHashMap<>();
    private int sent;

    SteadyWrites(List<ProcessNode> nodes, int perSecond) {
        this.clients = nodes.stream().map(ProcessNode::client).toList();
        this.perSecond = perSecond;
    }

    /**
     * What came of a stretch of time.
     *
     * @param visibleNanos from the sending of a new instance until all nodes had answered with it
     * @param unseen new instances that were refused, or that some node didn't answer with at once
     */
    record Stretch(LoopOutcome registered, Histogram visibleNanos, long unseen) {}

    /** Goes on for a while, and until all has been answered. */
    Stretch run(Duration length) {
        Histogram visibleNanos = new SynchronizedHistogram(3);
        List<CompletableFuture<Boolean>> seen = new ArrayList<>();
        try {
            LoopOutcome registered =
                    new OpenLoop(perSecond, System::nanoTime, () -> next(visibleNanos, seen)).run(length);
            long unseen = seen.stream().filter(each -> !each.join()).count();
            return new Stretch(registered, visibleNanos, unseen);
        } catch (InterruptedException e) {
            throw Waiting.interrupted();
        }
    }

    private CompletionStage<?> next(Histogram visibleNanos, List<CompletableFuture<Boolean>> seen) {
        if (Thread.interrupted()) {
            throw Waiting.interrupted();
        }
        int turn = sent++;
        boolean isNew = turn % NEW_EVERY == 0;
        int index = isNew ? RECURRING + turn / NEW_EVERY : turn % RECURRING;
        Instance instance = Instance.of(Fleet.service(name(index)), Fleet.address(index));
        long begunNanos = System.nanoTime();
        CompletionStage<LeaseGrant> answered = clients.get(turn % clients.size())
                .advertiseAsync(Requests.replace(instance, List.of(Tag.parse(tag(index))), LEASE));
        CompletionStage<Void> noted = answered.thenRun(() -> granted.put(index, instance));
        if (isNew) {
            seen.add(noted.thenCompose(done -> isFoundByAll(tag(index)))
                    .exceptionally(error -> false)
                    .thenApply(found -> {
                        if (found) {
                            visibleNanos.recordValue(System.nanoTime() - begunNanos);
                        }
                        return found;
                    })
                    .toCompletableFuture());
        }
        return noted;
    }

    private CompletionStage<Boolean> isFoundByAll(String tag) {
        CompletionStage<Boolean> all = CompletableFuture.completedFuture(true);
        for (RegistryClient client : clients) {
            all = all.thenCombine(
                    client.tagDiscoverAsync(List.of(tag)),
                    (others, found) -> others
                            && !found.instances().getOrDefault(tag, List.of()).isEmpty());
        }
        return all;
    }

    private static String name(int index) {
        return "service-" + index;
    }

    private static String tag(int index) {
        return "urn:tag:" + index;
    }

    /** Which instance each tag leads to, of all registrations that were granted. */
    Map<String, String> instanceByTag() {
        return granted.entrySet().stream()
                .collect(Collectors.toMap(
                        each -> tag(each.getKey()), each -> each.getValue().id().value()));
    }

    /** Their service names and tags. */
    List<String> entries() {
        return granted.keySet().stream()
                .flatMap(index -> Stream.of(name(index), tag(index)))
                .toList();
    }

    @Override
    public void close() {
        clients.forEach(RegistryClient::close);
    }
}
