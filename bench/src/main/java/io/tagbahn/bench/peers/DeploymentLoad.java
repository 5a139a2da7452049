// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.paired.Contender;
import io.tagbahn.bench.paired.Sample;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * Replaces the instances of one large service while many clients watch it. A replacement deregisters the oldest instance and
 * then registers a new one. Its delay runs from when it was due until a watcher has the new instance, and a sample's value is
 * the 99th percentile of all replacements and watchers.
 */
final class DeploymentLoad implements Contender.Load, AutoCloseable {

    static final int REPLACEMENTS_PER_SECOND = 10;
    static final Duration LOOKUP_PAUSE = Duration.ofMillis(10);

    private static final String SERVICE = "deploy";

    /** A registry that is this late at the end of a turn gets only the last replacement, which stands for the skipped ones. */
    private static final Duration OVERTIME = Duration.ofSeconds(1);

    private final Registry registry;
    private final String otherService;
    private final Deque<String> ids = new ArrayDeque<>();
    private final Watchers watchers = new Watchers();
    private final List<Sample> bytes = new ArrayList<>();
    private final List<Sample> lookups = new ArrayList<>();
    private int turns;

    /** @param otherService is looked up during the replacements */
    DeploymentLoad(Registry registry, String otherService) {
        this.registry = registry;
        this.otherService = otherService;
    }

    /** Registers the instances, and connects the watchers. */
    void start(PeersPlan.Deployment size) throws IOException, InterruptedException {
        RegistryApi api = registry.api();
        IntStream.range(0, size.instances()).forEach(number -> ids.add(id(number)));
        Catalog.sendAll(
                registry.httpPorts(),
                ids.stream().map(id -> api.register(SERVICE, id, 0)).toList(),
                api.registered());
        watchers.connect(registry.httpPorts(), api.feed(registry.httpPorts().get(0), SERVICE), size.watchers());
    }

    /** Both parts of an id have a multiple of three characters, so that Base64 encodes each on its own. */
    private String id(int number) {
        return prefix() + "-%05d".formatted(number);
    }

    private String prefix() {
        return SERVICE + "-t%04d".formatted(turns);
    }

    /** Returns the bytes per replacement and watcher of each round so far. */
    List<Sample> bytes() {
        return List.copyOf(bytes);
    }

    /** Returns the p99 latency of the other service's lookups in each round so far. */
    List<Sample> lookups() {
        return List.copyOf(lookups);
    }

    @Override
    public Sample run(Duration duration) throws IOException, InterruptedException {
        long before = watchers.bytes();
        CompletableFuture<Sample> latency = startLookups(duration);
        Sample sample = replace(duration);
        bytes.add(Sample.of((double) (watchers.bytes() - before) / sample.operations() / watchers.size()));
        lookups.add(latency.join());
        return sample;
    }

    @Override
    public void warmUp(Duration duration) throws IOException, InterruptedException {
        CompletableFuture<Sample> latency = startLookups(duration);
        replace(duration);
        latency.join();
    }

    private CompletableFuture<Sample> startLookups(Duration duration) {
        return CompletableFuture.supplyAsync(() -> lookUp(duration), task -> new Thread(task, "lookups").start());
    }

    /** A wrong response counts as an error. So does a failed connection, which also ends the lookups of this turn. */
    private Sample lookUp(Duration duration) {
        HttpConnection.Request request = registry.api().lookup(otherService);
        List<String> expected = registry.api().found();
        Histogram nanos = new Histogram(3);
        long errors = 0;
        try (HttpConnection reader = new HttpConnection(registry.httpPorts().get(0))) {
            long endNanos = System.nanoTime() + duration.toNanos();
            do {
                long sentNanos = System.nanoTime();
                if (reader.call(request).isOk(expected)) {
                    nanos.recordValue(System.nanoTime() - sentNanos);
                } else {
                    errors++;
                }
                LockSupport.parkNanos(LOOKUP_PAUSE.toNanos());
            } while (System.nanoTime() - endNanos < 0);
        } catch (IOException e) {
            errors++;
        }
        double p99Millis = nanos.getTotalCount() == 0 ? Double.NaN : nanos.getValueAtPercentile(99) / 1e6;
        return new Sample(p99Millis, p99Millis, nanos.getTotalCount(), errors);
    }

    private Sample replace(Duration duration) throws IOException, InterruptedException {
        turns++;
        RegistryApi api = registry.api();
        List<String> added = IntStream.range(0, Math.toIntExact(duration.toSeconds() * REPLACEMENTS_PER_SECOND))
                .mapToObj(this::id)
                .toList();
        try (HttpConnection writer = new HttpConnection(registry.httpPorts().get(0))) {
            Rollout rollout = new Rollout(
                    api.inEvents(prefix()),
                    added.stream().map(api::inEvents).toList(),
                    watchers.size(),
                    System.nanoTime());
            watchers.follow(rollout);
            int last = added.size() - 1;
            int replacements = 0;
            for (int number = 0; number <= last; number++) {
                if (number < last && System.nanoTime() - rollout.dueNanos(last) > OVERTIME.toNanos()) {
                    continue;
                }
                replacements++;
                TimeUnit.NANOSECONDS.sleep(rollout.dueNanos(number) - System.nanoTime());
                writer.call(api.deregister(ids.remove())).require(List.of());
                writer.call(api.register(SERVICE, added.get(number), 0)).require(api.registered());
                ids.add(added.get(number));
            }
            return rollout.await(replacements);
        }
    }

    @Override
    public void close() {
        watchers.close();
    }
}
