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
 * Sends registrations at a fixed rate to several nodes in turn, without retries.
 *
 * <p>Most replace existing instances, so that the data fits the nodes' small heaps. Every tenth is a new instance,
 * which is looked up on all these nodes as soon as it is acknowledged.
 */
final class SteadyWrites implements AutoCloseable {

    private static final int RECURRING = 2_000;
    private static final int NEW_EVERY = 10;
    /** Outlasts any scenario, because no heartbeats are sent. */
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
     * The result of one phase.
     *
     * @param visibleNanos time from sending a new instance until all nodes returned it
     * @param unseen new instances that were rejected, or that some node did not return immediately
     */
    record Stretch(LoopOutcome registered, Histogram visibleNanos, long unseen) {}

    /** Runs for the given duration and waits for all responses. */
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

    /** The expected instance id for each tag, over all successful registrations. */
    Map<String, String> instanceByTag() {
        return granted.entrySet().stream()
                .collect(Collectors.toMap(
                        each -> tag(each.getKey()), each -> each.getValue().id().value()));
    }

    /** The service names and tags of all successful registrations. */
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
